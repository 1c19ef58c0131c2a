/**
 * Scenarios with members in containers, from the image that operators run. {@code chaos-tests/suites/chaos} runs them;
 * they need a docker engine on this machine. The words of scripts come from {@code Packets}, {@code Limits},
 * {@code Disks}, {@code Operations} and {@code NodeFaults}; a {@code ScenarioRunner} runs a {@code Scenario} on a
 * cluster that many share. Volumes are in memory, where an fsync costs nothing and proves nothing: power loss and
 * broken disks are tested with processes.
 */
package io.raftkms.chaos.containers;
