gavel_unit_test(node_test SOURCES common_rules_test.cpp log_time_test.cpp route_policy_test.cpp
  LINKS gavel_node gavel_notifier)
