#pragma once

#include <memory>
#include <string>
#include <utility>

#include "common/host/host.h"
#include "tests/simulation/server/event_queue.h"
#include "tests/simulation/server/sim_disk.h"
#include "tests/simulation/server/sim_network.h"

namespace gavel::server_simulation {

// The parts of a machine that remain when its process ends: name, disk and clocks.
struct Machine {
    Machine(EventQueue& queue, const std::string& its_name)
        : name(its_name), disk(queue, its_name) {}

    const std::string name;
    SimDisk disk;
    std::int64_t wall_clock_error_us = 0;
    std::int64_t wall_clock_step_us = 0;  // see TimeFaults
    std::int64_t boot_us = 1'000'000;     // the steady clock at the true time 0
    double steady_rate = 1;
};

// The loop of a process. It is destroyed after everything that uses it.
class SimLoop : public Scheduler {
  public:
    SimLoop(EventQueue& queue, const Machine& machine)
        : queue_(queue), machine_(machine), thread_(queue) {}

    std::int64_t now_us() const override {
        return machine_.boot_us + static_cast<std::int64_t>(static_cast<double>(queue_.now_us()) *
                                                            machine_.steady_rate);
    }
    void post(Runnable task) override { thread_.after(0, std::move(task)); }
    TimerId call_at(std::int64_t due_us, Runnable task) override {
        std::int64_t at_us = static_cast<std::int64_t>(
            static_cast<double>(due_us - machine_.boot_us) / machine_.steady_rate);
        while (machine_.boot_us +
                   static_cast<std::int64_t>(static_cast<double>(at_us) * machine_.steady_rate) <
               due_us) {
            ++at_us;
        }
        return {due_us, thread_.at(at_us, std::move(task))};
    }
    void cancel(TimerId timer) override {
        if (timer.serial != 0) thread_.cancel(timer.serial);
    }

    SimThread& thread() { return thread_; }

  private:
    EventQueue& queue_;
    const Machine& machine_;
    SimThread thread_;
};

// The Host of one process, from its start to its end.
class SimHost : public Host {
  public:
    // Unix time at the true time 0. The year 2024 begins 45 s later, so each run has two tax years.
    static constexpr std::int64_t begin_us = 1'704'067'155'000'000;

    SimHost(EventQueue& queue, SimNetwork& network, Machine& machine)
        : queue_(queue), network_(network), machine_(machine), loop_(queue, machine) {}

    Scheduler& loop() override { return loop_; }
    std::int64_t wall_clock_us() override {
        return begin_us + queue_.now_us() + machine_.wall_clock_error_us +
               machine_.wall_clock_step_us;
    }
    std::uint64_t random() override { return queue_.random(); }
    std::unique_ptr<Executor> make_thread(const std::string&,
                                          const ThreadOptions& options) override {
        return std::make_unique<Thread>(*this, options);
    }
    void make_folder(const std::string&) override {}
    std::optional<std::string> read_file(const std::string&) override { return std::nullopt; }
    void write_private_file(const std::string&, const std::string&) override {}
    void remove_file(const std::string&) override {}
    std::unique_ptr<ServiceClient> connect(const ServiceURL& url) override {
        return network_.connect(machine_.name, loop_.thread(), url);
    }
    std::unique_ptr<Listener> listen(const ListenOptions& options,
                                     const JSONRequestHandler& handler) override {
        return network_.listen(machine_.name, loop_.thread(), options, handler);
    }

  private:
    class Thread : public Executor {
      public:
        Thread(SimHost& host, const ThreadOptions& options)
            : host_(host), options_(options), thread_(host.queue_) {}
        // Runs the remaining tasks, unless the process was killed.
        ~Thread() override {
            while (!host_.machine_.disk.detached && !tasks_.empty()) run_next();
        }
        bool submit(Runnable task) override {
            if (tasks_.size() >= options_.max_queued) return false;
            tasks_.push_back(std::move(task));
            const std::int64_t late_us = host_.queue_.between(5, options_.background ? 5'000 : 100);
            next_us_ = std::max(next_us_ + 1, host_.queue_.now_us() + late_us);
            thread_.at(next_us_, [this] { run_next(); });
            return true;
        }

      private:
        void run_next() {
            if (tasks_.empty()) return;
            const Runnable task = std::move(tasks_.front());
            tasks_.pop_front();
            task();
        }

        SimHost& host_;
        const ThreadOptions options_;
        std::deque<Runnable> tasks_;
        std::int64_t next_us_ = 0;
        SimThread thread_;
    };

    EventQueue& queue_;
    SimNetwork& network_;
    Machine& machine_;
    SimLoop loop_;
};

}  // namespace gavel::server_simulation
