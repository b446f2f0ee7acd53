import { SQS, type SQSClientConfig } from '@aws-sdk/client-sqs'

/** Arguments of a broker that serves SQS. */
export const SQS_ARGS: readonly string[] = ['--sqs', 'on', '--sqs-secret', 'a secret only for tests']

/** Amazon's SDK for a broker of the test. It looks for no other credentials or address, and repeats no request. */
export function sqsClient(
  { httpUrl }: { readonly httpUrl: string },
  { accessKeyId = 'test', token = 'test' }: { readonly accessKeyId?: string; readonly token?: string } = {},
  config: SQSClientConfig = {},
): SQS {
  const credentials = { accessKeyId, secretAccessKey: token }
  return new SQS({
    endpoint: httpUrl,
    region: 'us-east-1',
    defaultsMode: 'legacy',
    credentials,
    maxAttempts: 1,
    ...config,
  })
}
