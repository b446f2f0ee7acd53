// A broker loads this module on demand. An `import()` of the whole package would also load `waitToStop`, which the
// bundler puts into the program `gomq-pre-stop`, and so would run that program.
export { ClusterReplication } from '@gomq/cluster'
