// The dialog that changes the texts, pictures, end and reserve of a lot after its first bid.

import { readLeanAuction } from '../../../../connection/reads.js';
import { RequestError, reworded } from '../../../../connection/requests.js';
import { correct, readReserve } from '../../../../connection/staff_requests.js';
import { formatForField } from '../../../../format/amounts.js';
import { localTimeOf } from '../../../../format/dates.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { textInput, TimeField } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { loadStyle } from '../../../../parts/load_style.js';
import { textProblem } from '../../../../parts/lot_entries.js';
import { isOpen } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { askToEdit } from '../../frame/forms/edit_dialog.js';
import { ImageField } from '../pictures/image_field.js';
import { reasonField } from './reason_field.js';

/**
 * @typedef {Pick<Api.Auction, LotFieldName<'text'> | 'closing_time' | 'images'>
 *   & {reserve: number | null}} Amendable
 */

/** @type {import('./lot_corrections.js').Ask} */
export async function askToAmend({ lot }, { clock }) {
  const { currency } = lot;
  const [secret] = await Promise.all([readReserve(lot.id), loadStyle('forms.css')]);
  /** @type {[Field<HTMLInputElement | HTMLTextAreaElement>, LotFieldName<'text'>][]} */
  const words = [
    [new Field(texts.selling.name, textInput('name')), 'name'],
    [new Field(texts.selling.category, textInput('category')), 'category'],
    [new Field(texts.selling.description, element('textarea', { name: 'description', rows: 3 })),
      'description'],
  ];
  const end = new TimeField(texts.selling.end, 'closes_at');
  end.root.hidden = !isOpen(lot);
  const reserve = new AmountField(texts.selling.reserve, { name: 'reserve' },
    texts.correcting.reserveRises);
  reserve.root.hidden = !isOpen(lot) || secret === null;
  const images = new ImageField();
  const reason = reasonField('typing_error');

  return askToEdit({
    title: texts.correcting.amend, action: texts.selling.save,
    content: [texts.correcting.amendHint, ...words.map(([{ root }]) => root), end.root,
      reserve.root, images.root, reason.root],
    stored: /** @type {Amendable} */ ({ ...lot, reserve: secret }),
    reread: async () => ({ ...await readLeanAuction(lot.id), reserve: await readReserve(lot.id) }),
    fill: (stored) => {
      for (const [field, name] of words) field.control.value = stored[name] ?? '';
      end.control.value = stored.closing_time > 0 ? localTimeOf(stored.closing_time) : '';
      reserve.control.value = stored.reserve === null ? ''
        : formatForField(stored.reserve, currency);
      images.images = stored.images ?? [];
    },
    read: (edits) => {
      /** @type {Omit<Api.NewCorrection, 'kind' | 'reason'>} undefined for a wrong entry */
      const fields = edits.changedOf({ images: images.images });
      for (const [field, name] of words.filter(([one]) => edits.touches(one))) {
        const text = field.value.trim();
        fields[name] = field.showProblem(textProblem(name, text)) ? text : undefined;
      }
      if (edits.touches(end)) {
        fields.closes_at = end.read(clock.now(), { required: true }) ?? undefined;
      }
      if (edits.touches(reserve)) {
        fields.reserve = reserve.value.trim() === '' ? null : reserve.read({ currency });
      }
      const isWrong = Object.values(fields).some((value) => value === undefined);
      return images.check() && !isWrong ? fields : null;
    },
    send: async (fields, onRetry) => {
      if (Object.keys(fields).length === 0) throw new RequestError(texts.correcting.unchanged, 400);
      return correct(lot.id, { kind: 'amend', reason: reason.value, ...fields }, onRetry)
        .catch(reworded({ breaks_rules: texts.selling.breaksAmended }));
    },
  });
}
