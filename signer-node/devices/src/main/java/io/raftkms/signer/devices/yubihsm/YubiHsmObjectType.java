package io.raftkms.signer.devices.yubihsm;

/** The types of object that matter here, with their numbers in the device. */
public enum YubiHsmObjectType {
    AUTHENTICATION_KEY(2),
    ASYMMETRIC_KEY(3),
    WRAP_KEY(4);

    final int code;

    YubiHsmObjectType(int code) {
        this.code = code;
    }
}
