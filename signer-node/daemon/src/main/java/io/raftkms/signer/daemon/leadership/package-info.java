/**
 * Which member should lead and hold the links. Watches report facts, one policy decides, and one timer acts. Safety
 * does not depend on anything here.
 */
package io.raftkms.signer.daemon.leadership;
