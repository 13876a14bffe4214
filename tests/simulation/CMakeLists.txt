# A simulation computes all the time, and has its own clock. So it leaves the processors to tests that
# wait for something, which have time limits.
function(gavel_simulation_test name program)
  gavel_test(${name} COMMAND nice $<TARGET_FILE:${program}> ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS simulation TIMEOUT 3000)
endfunction()

# The simulator must find each planted bug (mutants/README.md). These tests share one patched copy of the
# tree, in which scripts/simulate compiles their programs.
function(gavel_mutants_test name)
  gavel_test(${name} COMMAND nice ${PROJECT_SOURCE_DIR}/scripts/simulate --mutants ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS simulation TIMEOUT 6000 RESOURCE_LOCK patched_copy)
endfunction()

# The Raft core over simulated disks, network and time.
gavel_program(simulate NORMAL
  SOURCES describe.cpp faults.cpp membership_changes.cpp profile.cpp seed_runner.cpp sim_storage.cpp
          simulate.cpp simulation.cpp state_machine.cpp
  LINKS gavel_raft)

add_dependencies(basic_programs simulate)

# scripts/simulate runs more seeds.
gavel_simulation_test(raft_simulation simulate --seeds 200)
if(NOT GAVEL_SANITIZE)
  foreach(seed 17257 27096 83150)  # each has once found a bug
    gavel_simulation_test(raft_seed_${seed} simulate --seed ${seed})
  endforeach()
  gavel_simulation_test(raft_campaign simulate --from 201 --seeds 1800)
  gavel_mutants_test(raft_mutants)
endif()

add_subdirectory(two_phase)
add_subdirectory(server)
