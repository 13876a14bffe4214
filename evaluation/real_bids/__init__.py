"""The experiments of `run_benchmarks` with bids as the dashboard sends them."""
