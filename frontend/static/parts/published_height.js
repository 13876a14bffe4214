// Lets the styles keep clear of a fixed or sticky node whose height depends on its text.

/**
 * Keeps the node's height in a CSS property of the page.
 * @param {Element} node
 * @param {string} property
 * @returns {() => void} stops, and removes the property
 */
export function publishHeight(node, property) {
  const { style } = document.documentElement;
  let frame = 0;
  const publish = () => {
    style.setProperty(property, `${Math.ceil(node.getBoundingClientRect().height)}px`);
  };
  // The property changes the layout, which browsers report as an error inside an observer.
  const observer = new ResizeObserver(() => {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(publish);
  });
  observer.observe(node);
  return () => {
    observer.disconnect();
    cancelAnimationFrame(frame);
    style.removeProperty(property);
  };
}
