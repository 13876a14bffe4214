// node check.mjs FILE...: reports the features in these scripts and style sheets that a supported
// browser lacks. A call with `?.()` and the rules in `@supports` are allowed.
import { filesLike } from '../program.mjs';
import { usesInScripts } from './script_features.mjs';
import { usesInStyle } from './style_features.mjs';
import { browsersLacking } from './support.mjs';

const STATIC = 'frontend/static';

/** @type {[feature: RegExp, file: RegExp][]} The page works without these. */
const OPTIONAL = [
  // Details of the look.
  [/^css\.properties\.(cursor|resize|scrollbar-width|text-wrap|font-family)\b/, /./],
  [/^css\.properties\.(overflow-anchor|overscroll-behavior)\b|-webkit-scrollbar/, /./],
  [/^css\.at-rules\.font-face\.(size-adjust|.*-override)$|_preventScroll_/, /./],
  [/_alpha_parameter|imageSmoothingQuality/, /shrink_image/],
  // MDN's entry is about flex layout, and these are grids.
  [/align-content\.start/, /(auction_page|auctions|cards|event|parts)\.css/],
  [/place-self\.(start|end)/, /parts\.css/],
  // The declaration before has a prefix, or an older unit.
  [/user-select|hyphens|text-size-adjust|units_dynamic/, /(account|page)\.css/],
  // Pages keep the one column that phones have, and a lot without a picture shows its number.
  [/^css\.[\w-]+\.container/, /(auction_page|auctions|event|forms|parts|plain)\.css/],
  // A gap stays above the cover.
  [/selectors\.has/, /event\.css/],
  // The browser's own margins apply.
  [/^css\.[\w-]+\.page$/, /./],
  // The code tests for these first.
  [/Notification|push/i, /(push|notices|service_worker)\.js/],
  [/Navigator\.share/, /share_link/],
  [/fullscreen/i, /(auctioneer|screen)_page/],
  [/wakeLock/i, /wake_lock/],
  // The preview disables its links itself, and the form sends nothing while it loads.
  [/\.inert$/, /lot_(form|preview)/],
  // Firefox 104 for Android can neither print nor choose a folder.
  [/Window\.print|webkitRelativePath/, /./],
];

const files = process.argv.slice(2);
const uses = [
  ...files.filter((file) => file.endsWith('.css')).flatMap(usesInStyle),
  ...usesInScripts(files.filter((file) => file.endsWith('.js')),
    filesLike(`${STATIC}/**/*.js`)),
];
for (const { file, line, feature } of uses) {
  const browsers = browsersLacking(feature);
  const isOptional = OPTIONAL.some(([what, where]) => what.test(feature) && where.test(file));
  if (browsers.length === 0 || isOptional) continue;
  console.log(`${file}:${line}: error: ${feature} is missing in ${browsers.join(', ')}`);
  process.exitCode = 1;
}
