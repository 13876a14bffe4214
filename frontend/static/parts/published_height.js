// Lets the styles keep clear of a fixed or sticky node whose height depends on its text.

/**
 * Keeps the node's height in a CSS property of the page.
 * @param {Element} node
 * @param {string} property
 * @returns {() => void} stops, and removes the property
 */
export function publishHeight(node, property) {
  const { style } = document.documentElement;
  const observer = new ResizeObserver(() => {
    style.setProperty(property, `${Math.ceil(node.getBoundingClientRect().height)}px`);
  });
  observer.observe(node);
  return () => {
    observer.disconnect();
    style.removeProperty(property);
  };
}
