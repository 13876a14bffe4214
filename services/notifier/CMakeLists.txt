gavel_library(gavel_notifier NORMAL FOLDER . LINKS gavel_contract gavel_web)
