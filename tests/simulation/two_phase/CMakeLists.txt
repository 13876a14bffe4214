# Two-phase commit: every state of small installations.
gavel_program(explore_two_phase NORMAL SOURCES ../planted_mutant.cpp explore_two_phase.cpp explorer.cpp
  LINKS gavel_two_phase gavel_auction_book)

if(NOT GAVEL_SANITIZE)
  gavel_simulation_test(two_phase_exploration explore_two_phase)
  gavel_mutants_test(two_phase_mutants --two-phase)
endif()
