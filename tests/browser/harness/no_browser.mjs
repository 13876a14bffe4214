// Removes two globals that Node.js shares with browsers. The page's modules that a test runs
// without a browser would otherwise follow the machine's language, and cause a warning about
// storage.

delete globalThis.navigator;
delete globalThis.localStorage;
