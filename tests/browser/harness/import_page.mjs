// Uses the form of an import.

import { expectText } from './expect.mjs';

// Opens the import at this address as an operator.
export async function openImport(dashboard, operator, hash) {
  const { page } = dashboard;
  if ((await page.context().cookies()).length === 0) {
    const [{ link }] = await operator.makeCards(1, null, 'operator');
    await dashboard.go(new URL(link).hash);
    await dashboard.join('Otto');
  }
  await dashboard.go(hash);
  const form = page.locator('.import-form:visible');
  await form.waitFor();
  return {
    form,
    choose: (text, ...others) => form.getByLabel('Choose files').setInputFiles(
      [{ name: 'list.csv', mimeType: 'text/csv', buffer: Buffer.from(text) }, ...others]),
    expectResults: (...results) => expectText(form.locator('.import-result'), results.join('\n')),
    expectSummary: (...facts) => expectText(form.locator('.import-summary li'), facts.join('\n')),
    async press(name, status) {
      await form.getByRole('button', { name, exact: true }).click();
      await expectText(dashboard.statusOf(form), status);
    },
  };
}
