#pragma once

#include <openssl/types.h>

#include "common/web/web_client.h"

namespace gavel {

// Makes the context verify servers against the system's certificate authorities, or against those
// in SSL_CERT_FILE and SSL_CERT_DIR. Reading them takes about 50 ms, so all contexts share them,
// and they are read again only after the file has changed. False without memory. Any thread.
bool use_trusted_authorities(SSL_CTX* context);

// The failure of a TLS handshake, given the result of the certificate's verification (X509_V_…).
WebResponse::Failure failure_of_handshake(long verification);

}  // namespace gavel
