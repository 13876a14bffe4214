// Reads a new passkey from its attestation object (WebAuthn Level 2, section 6.5), for browsers
// without getPublicKey(): Safari before 16, and Firefox before 119.

import { toBase64url } from '../format/text.js';
import { decodePartialCBOR } from '../vendor/cbor.js';

// Offset of the credential id's length in the authenticator data. It follows the hash of the
// relying party's id, the flags, the signature counter and the AAGUID.
const ID_LENGTH_AT = 32 + 1 + 4 + 16;
// COSE key parameters (RFC 9053, section 7). Negative labels hold the key material: x and y for an
// elliptic curve, n and e for RSA.
const KEY_TYPE = 1;
const ELLIPTIC = 2;

/**
 * Returns the authenticator's data, and the key as SubjectPublicKeyInfo.
 * @param {ArrayBuffer} attestation
 */
export async function readAttestation(attestation) {
  const [object] = decodePartialCBOR(new Uint8Array(attestation), 0);
  const data = Uint8Array.from(/** @type {Uint8Array} */ (object.get('authData')));
  const idLength = new DataView(data.buffer).getUint16(ID_LENGTH_AT);
  const [cose] = decodePartialCBOR(data, ID_LENGTH_AT + 2 + idLength);
  const part = (/** @type {number} */ label) => (
    toBase64url(/** @type {Uint8Array} */ (cose.get(label))));
  const [jwk, algorithm] = cose.get(KEY_TYPE) === ELLIPTIC ? [
    { kty: 'EC', crv: 'P-256', x: part(-2), y: part(-3) }, { name: 'ECDSA', namedCurve: 'P-256' },
  ] : [{ kty: 'RSA', n: part(-1), e: part(-2) }, { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }];
  const key = await crypto.subtle.importKey('jwk', jwk, algorithm, true, ['verify']);
  return { data, key: await crypto.subtle.exportKey('spki', key) };
}
