apiVersion: v2
name: raftkms
description: A clustered remote signer for CometBFT validators
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.30.0-0"
