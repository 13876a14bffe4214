// Shows a message in browsers that cannot run the dashboard. So that they can run this script, it
// is not a module and uses no new syntax. The server writes the message into index.html.

// Safari has these from version 15.4.
if (!('hasOwn' in Object && 'findLast' in Array.prototype && 'HTMLDialogElement' in window)) {
  const message = document.createElement('p');
  message.setAttribute('role', 'alert');
  message.textContent = document.body.getAttribute('data-too-old');
  message.className = 'old-browser';
  document.body.className = 'is-too-old';
  document.body.appendChild(message);
}
