// Tells guests why they cannot bid while the house waits after a restore.

import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/texts.js';

/** @param {Model['sales']} sales */
export function showRestoreBanner(sales) {
  const banner = element('p', { className: 'restore-banner', role: 'status' });
  const draw = () => {
    if (!sales.isRestoreWaiting) banner.remove();
    else if (!banner.isConnected) document.getElementById('main')?.before(banner);
    setText(banner, sales.isRestoreWaiting ? texts.sales.restored : '');
  };
  sales.listen(draw);
  draw();
}
