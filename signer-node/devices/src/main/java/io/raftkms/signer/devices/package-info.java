/**
 * Opens the keys of a configuration, in files or in devices. Each kind of device has a package below this one, with a
 * {@code DeviceProvider} that is found by {@code ServiceLoader}; this package names none of them.
 */
package io.raftkms.signer.devices;
