// Why a test or a backup has failed, and what to do about it.

import { shortened } from '../../format/text.js';
import { texts } from '../../texts/staff_texts.js';

const DETAIL_SHOWN = 400;

/** @type {Record<NonNullable<Api.Diagnosis['cause']>, string>} */
const CAUSES = {
  unknown_host: texts.causes.unknownHost,
  no_connection: texts.causes.noConnection,
  no_encryption: texts.causes.noEncryption,
  untrusted_certificate: texts.causes.untrustedCertificate,
  login_refused: texts.causes.loginRefused,
  sender_refused: texts.causes.senderRefused,
  recipient_refused: texts.causes.recipientRefused,
  key_refused: texts.causes.keyRefused,
  permission_missing: texts.causes.permissionMissing,
  not_writable: texts.causes.notWritable,
  sandboxed: texts.causes.sandboxed,
  temporary: texts.causes.temporary,
  occupied: texts.causes.occupied,
  disk_full: texts.causes.diskFull,
  drive_missing: texts.causes.driveMissing,
  damaged: texts.causes.damaged,
  other: texts.causes.other,
};

/** @type {Partial<typeof CAUSES>} */
const AT_STRIPE = {
  no_connection: texts.causes.noStripe, untrusted_certificate: texts.causes.untrustedStripe,
};

/**
 * @param {Api.SetupTest['part']} part
 * @param {Api.Diagnosis} found
 */
export function causeWords(part, { cause, detail }) {
  const known = cause ?? 'other';
  const words = (part === 'cards' ? AT_STRIPE[known] : null) ?? CAUSES[known] ?? CAUSES.other;
  return `${words} ${texts.causes.detail({ detail: shortened(detail, DETAIL_SHOWN) })}`;
}
