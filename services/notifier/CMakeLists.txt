gavel_library(gavel_notifier MIXED FOLDER . LINKS gavel_contract gavel_web)
