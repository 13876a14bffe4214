// Shows a message in browsers that cannot run the dashboard. This is no module and uses no new
// syntax, so that they can run it. It has both languages, since they cannot load the texts.

// Safari has these from version 15.4.
if (!('hasOwn' in Object && 'findLast' in Array.prototype && 'HTMLDialogElement' in window)) {
  const isGerman = /^de\b/i.test(navigator.language);
  const message = document.createElement('p');
  message.lang = isGerman ? 'de' : 'en';
  message.setAttribute('role', 'alert');
  message.textContent = isGerman
    ? 'Dieser Browser ist zu alt zum Bieten. Nötig sind iOS oder Safari 15.4, Chrome 97 oder '
      + 'Firefox 104, oder neuer. Am Empfang kann man für Sie bieten.'
    : 'This browser is too old for bidding. It takes iOS or Safari 15.4, Chrome 97 or Firefox 104, '
      + 'or newer. The desk can bid for you.';
  message.className = 'old-browser';
  document.body.className = 'is-too-old';
  document.body.appendChild(message);
}
