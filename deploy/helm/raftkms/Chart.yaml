apiVersion: v2
name: raftkms
description: A clustered remote signer for CometBFT validators
type: application
version: 0.3.1
appVersion: 0.3.1
kubeVersion: ">=1.30.0-0"
