// Stores data in the browser between visits. If the browser forbids it or its storage is full,
// nothing is stored and the page still works.

// Several servers may share a host name, and so the browser's storage, behind a reverse proxy: each
// has a folder of its own.
function folder() {
  const { pathname } = new URL('.', document.baseURI);
  return pathname === '/' ? '' : pathname;
}

// storage: 'localStorage' or 'sessionStorage'. Even reading that property may throw.
export function loadText(key, storage = 'localStorage') {
  try {
    return globalThis[storage].getItem(key + folder());
  } catch {
    return null;
  }
}

export function saveText(key, text, storage = 'localStorage') {
  try {
    globalThis[storage].setItem(key + folder(), text);
  } catch {
    // Storage is full or forbidden.
  }
}

// Returns null for a missing key and for invalid JSON.
export function loadJson(key) {
  try {
    return JSON.parse(loadText(key));
  } catch {
    return null;
  }
}

// Calls listener(key) after another tab has stored data.
export function onStoredByOthers(listener) {
  addEventListener('storage', ({ key }) => {
    const end = folder();
    if (key?.endsWith(end)) listener(key.slice(0, key.length - end.length));
  });
}

// These two last until the tab is closed.
export function loadForTab(key) {
  return loadText(key, 'sessionStorage');
}

export function saveForTab(key, text) {
  saveText(key, text, 'sessionStorage');
}
