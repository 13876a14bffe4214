// The dialogs in which an operator writes a mail to the guests of a sale, and confirms its preview.
// The API calls such a mail an announcement.

import { salePath, write } from '../../../../connection/writes.js';
import { bytesOf } from '../../../../format/text.js';
import { GUEST_MAIL_SUBJECT_BYTES, GUEST_MAIL_TEXT_BYTES } from '../../../../limits.js';
import { select, textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @typedef {With<Api.NewAnnouncement, 'subject' | 'text'>} Mail */

const OBSTACLES = { rehearsal: texts.ticketing.mailOfRehearsal, no_mail: texts.ticketing.noMail };

/**
 * Resolves with words, or with null if the user cancels.
 * @param {Api.Sale} sale
 * @param {{isMoved?: boolean}} options isMoved: proposes a mail about the new time or place
 * @returns {Promise<string | null>}
 */
export function askToMailGuests({ id, name, seats_taken: seats }, { isMoved = false } = {}) {
  const to = new Field(texts.ticketing.to, select('to', {
    ticket_holders: texts.ticketing.toHolders, guests: texts.ticketing.toGuests,
  }));
  to.control.value = seats ? 'ticket_holders' : 'guests';
  const subject = new Field(texts.ticketing.subject,
    textInput('subject', { value: isMoved ? texts.ticketing.movedSubject({ name }) : '' }));
  const text = new Field(texts.ticketing.text, element('textarea', {
    name: 'text', rows: 7, value: isMoved ? texts.ticketing.movedText : '',
  }), texts.ticketing.textHint);
  const obstacle = element('p', { className: 'field-warning', role: 'status' });
  return askAndSend({
    title: texts.ticketing.mail, action: texts.ticketing.preview,
    content: [to.root, subject.root, text.root, obstacle],
    read: () => {
      const isRight = [
        checkText(subject, GUEST_MAIL_SUBJECT_BYTES), checkText(text, GUEST_MAIL_TEXT_BYTES),
      ].every(Boolean);
      return isRight
        ? { to: to.control.value, subject: subject.value.trim(), text: text.value.trim() } : null;
    },
    // This dialog stays open below the preview, so that cancelling that leads back to the text.
    send: async (mail, onRetry, status) => {
      const reach = await post(id, { ...mail, preview: true }, onRetry);
      status.show('');
      setText(obstacle, obstacleWords(reach) ?? '');
      return obstacleWords(reach) === null ? confirmMail(id, mail, reach) : null;
    },
  });
}

/**
 * @param {string} saleId
 * @param {Mail} mail
 * @param {Api.AnnouncementReach} reach
 */
function confirmMail(saleId, mail, { count, without_address: unknown, unsubscribed }) {
  return askAndSend({
    title: texts.ticketing.preview, action: texts.ticketing.sendTo({ count }),
    content: [
      element('div', { className: 'mail-preview data' },
        element('strong', {}, mail.subject), element('p', {}, mail.text)),
      texts.ticketing.textHint,
      ...unknown > 0 ? [texts.ticketing.withoutAddress({ count: unknown })] : [],
      ...unsubscribed > 0 ? [texts.ticketing.unsubscribed({ count: unsubscribed })] : [],
    ],
    send: async (_, onRetry) => {
      const reach = await post(saleId, mail, onRetry);
      return obstacleWords(reach) ?? texts.ticketing.queued({ count: reach.count });
    },
  });
}

/**
 * Says why nobody gets the mail. Returns null if somebody does.
 * @param {Api.AnnouncementReach} reach
 */
function obstacleWords({ obstacle, count }) {
  if (obstacle) return OBSTACLES[obstacle];
  return count === 0 ? texts.ticketing.nobodyToMail : null;
}

/**
 * Returns false after showing a problem.
 * @param {Field} field
 * @param {number} most bytes
 */
function checkText(field, most) {
  const { length } = bytesOf(field.value.trim());
  if (length === 0) return field.showProblem(texts.ticketing.textWanted);
  return field.showProblem(length > most ? texts.selling.tooLong : null);
}

/**
 * @param {string} saleId
 * @param {Api.NewAnnouncement} fields
 * @param {OnRetry} onRetry
 */
async function post(saleId, fields, onRetry) {
  /** @type {{answer: Api.AnnouncementReach}} */
  const { answer } = await write('POST', `${salePath(saleId)}/announcements`, fields, onRetry);
  return answer;
}
