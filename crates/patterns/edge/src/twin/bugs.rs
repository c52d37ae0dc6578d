//! The bugs that can be planted.

faultlab_scenario::planted_bugs! {
    "twin";
    NoGet = "no-get", caught by "device-and-shadow-agree" in "no_get":
        "The gateway does not fetch the shadows after it reconnects. It never learns what was desired while it was away.";
        "Users of two AWS IoT SDKs reported missed deltas, and were told to get the shadow: aws-iot-device-sdk-embedded-C#87 and aws-iot-device-sdk-js#100.";
    AcceptedHidesDelta = "accepted-hides-delta", caught by "device-and-shadow-agree" in "accepted_hides_delta":
        "The gateway takes its version from `Accepted` too. A delta with the same version then looks old, and is ignored.";
        "The AWS IoT SDK for embedded C lost about 30% of one user's deltas this way: aws-iot-device-sdk-embedded-C#32.";
    DeletedVersion = "deleted-version", caught by "device-and-shadow-agree" in "deleted_version":
        "The gateway remembers the version of a deleted shadow. The new shadow counts from 1, so its deltas look old.";
        "The AWS IoT SDK for JavaScript kept the version, and its updates were rejected: aws-iot-device-sdk-js#68.";
    ArrivalOrder = "arrival-order", caught by "reported-state-never-goes-back" in "arrival_order":
        "The shadow stores reports in the order in which it handles them. Needs two reports that overtake each other.";
        "Azure IoT Hub does not order a device's twin updates; a user found the last one overwritten: azure-docs#88848.";
    ForgetsQos2 = "forgets-qos-2", caught by "qos-2-delivers-at-most-once" in "forgets_qos_2":
        "The broker forgets the identifiers of unreleased QoS 2 messages when their sender reconnects. It takes a repeated one for new.";
        "Mosquitto's changelog has two fixes for QoS 2 messages on reconnecting in version 1.2. It gives no details, so this bug is only of their kind.";
}
