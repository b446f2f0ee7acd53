/** The environment for a program that installs packages, with the extra certificates that other programs lack. */
export function registryEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, NODE_EXTRA_CA_CERTS: process.env['TEST_REGISTRY_CA_CERTS'] }
}
