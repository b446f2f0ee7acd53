#!/usr/bin/env node
// Waits until the cluster can do without the broker that has the same options, as the `preStop` hook of its container.
await import('../dist/program/pre-stop.js')
