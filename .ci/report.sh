# shellcheck shell=bash
# Summarizes the reports of Surefire and LaneReport.

minutes() { printf '%d:%02d' "$(($1 / 60))" "$(($1 % 60))"; }

find_reports() { # the expression of find
  find target/{surefire,failsafe}-reports {bench,clients/java/*}/target/surefire-reports "$@" 2>/dev/null || true
}

delete_reports() { find_reports -type f -delete; }

# Prints a line for each test class: seconds, passed, failed, skipped, name, report, CPU seconds, node starts.
list_classes() {
  find_reports -name 'TEST-*.xml' -exec grep -H -m 1 '<testsuite ' {} + | awk -F : '
    function value(name) {
      return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : 0
    }
    {
      failed = value("failures") + value("errors")
      name = value("name")
      sub(/.*\./, "", name)
      sub(/\$.*/, "", name)
      print int(value("time") + 0.5), value("tests") - failed - value("skipped"), failed, value("skipped"), name, $1, value("cpu"), value("starts")
    }'
}

# The unit tests of one JVM run concurrently, so only their elapsed time is known.
print_costliest_classes() {
  list_classes | sort -k 7,7rn | awk '
    NR == 1 && $7 { print "\nCluster tests with the most CPU time, in seconds:\n    CPU elapsed  starts" }
    NR <= 25 && $7 { printf "%7d %7d %7d  %s\n", $7, $1, $8, $5 }'
  list_classes | sort -rn | awk '
    !$7 && ++count == 1 { print "\nSlowest other tests, in seconds:" }
    !$7 && count <= 15 { printf "%7d  %s\n", $1, $5 }'
}

# Jobs overlap, so the elapsed times add up to more than the run. Containers are no children of their jobs.
print_costs() { # the machine's CPU seconds
  sort -k 1,1 -k 4,4rn "$CI_STATE/costs" | awk -v machine="$1" '
    function line(c, e, s, name) { printf "%7d %5.0f%% %7s %7s  %s\n", c, machine ? 100 * c / machine : 0, e, s, name }
    function total() { if (stage != "") line(cpu, elapsed, starts, "= " stage); elapsed = cpu = starts = 0 }
    NR == 1 { print "\nJobs and their sums by stage, in seconds:\n    CPU  share elapsed  starts" }
    $1 != stage { total(); stage = $1 }
    { line($4, $3, $5, "  " $2); elapsed += $3; cpu += $4; starts += $5; jobs += $4 }
    END { total(); line(machine - jobs, "-", "-", "= containers, pods and all other processes") }'
}

machine_cpu_seconds() { awk '{ print int(($2 + $3 + $4 + $7 + $8) / 100); exit }' /proc/stat; }

repeat_command() { # class, report
  local without_unit_tests='-Dtest=none -Dsurefire.failIfNoSpecifiedTests=false'
  case $2 in
    bench/*) echo ".ci/run bench" ;;
    clients/*) echo "./mvnw -f clients/java verify -Dtest=$1 -Dsurefire.failIfNoSpecifiedTests=false" ;;
    */surefire-reports/*) echo "./mvnw test -Pfull -Dtest=$1" ;;
    *.ConformanceIT.xml | *.MixedLanguageIT.xml | *.WorkerHistoriesIT.xml) echo clients/conformance/run ;;
    *ContainerIT.xml) echo "./mvnw verify -Pcontainers -Dit.test=$1 $without_unit_tests" ;;
    *) echo "./mvnw verify -Pprocesses -Dit.test=$1 $without_unit_tests" ;;
  esac
}

# Prints each failed test with its message and its frames in this project.
print_failed_tests() { # lines for each
  # shellcheck disable=SC2016 # a program for awk
  find_reports -name '*.txt' -exec awk -v lines="$1" '
    FNR == 1 { left = 0 }
    /<<< (FAILURE|ERROR)!$/ { left = lines }
    left > 0 && NF && (!/^\tat / || /io\.holdfast/) { print substr($0, 1, 600); left-- }' {} +
}

# Ends with a summary, because a viewer may show only the end of a long log.
print_failures() {
  local failures class report
  print_failed_tests 20
  printf '\nSummary of the failures:\n'
  print_failed_tests 4
  list_classes | while read -r _ _ failures _ class report _; do
    if [ "$failures" -gt 0 ]; then echo "Repeat the class: $(repeat_command "$class" "$report")"; fi
  done
}

# Prints the closing count, and fails unless all is well. A job that failed outside the tests counts as one failure.
# A run without tests passes only if its jobs were named, because some jobs have no tests.
print_count() { # the failed jobs, if any
  touch "$CI_STATE/skipped"
  cat "$CI_STATE/skipped"
  list_classes | awk -v jobs="$1" -v named="$CI_REQUESTED" \
    -v skipped="$(grep -c ^SKIPPED "$CI_STATE/skipped")" '
    { passed += $2; failed += $3; skipped += $4 }
    END {
      if (jobs != "" && failed == 0) failed = 1
      printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped
      exit (failed > 0 || (passed == 0 && named == ""))
    }'
}
