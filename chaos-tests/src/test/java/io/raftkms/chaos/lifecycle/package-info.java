/**
 * Tests members as operators handle them: real processes, real files, one short case each. chaos-tests/suites/lifecycle
 * runs them.
 */
package io.raftkms.chaos.lifecycle;
