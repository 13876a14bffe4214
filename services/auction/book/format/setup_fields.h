#pragma once

#include "services/auction/book/format/codec.h"
#include "services/contract/house_setup.h"

namespace gavel::auction {

void fields(Is<HouseSetup> auto& setup, auto& codec) {
    codec(setup.revision, setup.values, setup.secret_names, setup.chosen_parts, setup.wants_backups,
          setup.outage_from_s, setup.outage_until_s);
}

}  // namespace gavel::auction
