// The server sends this in place of a removed module when a page of release 0.4 has stayed open
// across an upgrade. It reloads the page, and blocks the import until the new page has loaded.

location.reload();
await new Promise(() => {});

export {};
