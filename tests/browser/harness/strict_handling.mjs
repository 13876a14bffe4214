// Makes the server refuse a request of the page that has an unknown field or query parameter, and
// reports the refusal, which the page itself may handle silently.

const IGNORED_NAME = /is ignored: (use |it is not a known)/;

// Runs in the page. Playwright's own ways do not fit: extra headers would replace the page's
// `Prefer` and be sent to other sites, and a route would turn the browser's cache off.
function wrapFetch() {
  const plainFetch = globalThis.fetch;
  globalThis.fetch = async (resource, options = {}) => {
    const url = new URL(resource instanceof Request ? resource.url : resource, location.href);
    if (url.origin !== location.origin || !url.pathname.includes('/api/')) {
      return plainFetch(resource, options);
    }
    const headers = new Headers(options.headers);
    headers.append('Prefer', 'handling=strict');
    const response = await plainFetch(resource, { ...options, headers });
    if (response.status === 400) {
      response.clone().text().then((text) => {
        if (text.includes('is not a known')) console.error(`${url.pathname}: ${text}`);
      }, () => {});
    }
    return response;
  };
}

/**
 * Event streams and uploads do not use fetch(), so their warnings are reported instead.
 * @param {import('playwright-core').Page} page
 * @param {(problem: string) => void} report
 */
export async function useStrictHandling(page, report) {
  await page.addInitScript(wrapFetch);
  page.on('response', (response) => {
    const warning = response.headers()['gavel-warning'] ?? '';
    if (IGNORED_NAME.test(warning)) report(`${response.url()}: ${warning}`);
  });
}
