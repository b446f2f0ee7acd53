// A broker loads this module on demand. An `import()` of the whole package would also load `waitToStop`, which the
// bundler puts into the program `gomq-pre-stop`, and so would run that program.
import { ClusterReplication } from '@gomq/cluster'

/** Creates the replication of a broker in a cluster. */
export function clusterReplication(...options: ConstructorParameters<typeof ClusterReplication>): ClusterReplication {
  return new ClusterReplication(...options)
}
