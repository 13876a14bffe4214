#pragma once

#include "common/texts/catalogue.h"

namespace gavel {

// The texts of mails and push messages, from the files in texts/. Their languages are those that a
// person or a house can choose. Throws std::runtime_error for a faulty file, so a process calls it
// at startup.
const Catalogue& mail_texts();

}  // namespace gavel
