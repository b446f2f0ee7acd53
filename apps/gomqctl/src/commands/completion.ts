import { Argument, type Command } from 'commander'
import { bashCompletion } from '../completion/bash-completion.js'
import { completionTable } from '../completion/completion-table.js'
import { fishCompletion } from '../completion/fish-completion.js'
import { zshCompletion } from '../completion/zsh-completion.js'
import { print } from '../output/output.js'
import { addCommand } from '../program/command.js'

/** The supported shells. */
export const SHELLS = ['bash', 'zsh', 'fish'] as const

type Shell = (typeof SHELLS)[number]

/** Adds `completion`. */
export function addCompletion(program: Command): void {
  addCommand(program, 'completion', {
    description: 'print a shell completion script',
    needs: null,
    help: `
Examples:
  source <(gomqctl completion bash)                       in ~/.bashrc
  source <(gomqctl completion zsh)                        in ~/.zshrc
  gomqctl completion fish > ~/.config/fish/completions/gomqctl.fish
`,
  })
    .addArgument(new Argument('<shell>').choices(SHELLS))
    .action((shell: Shell) => print(completionScript(shell, program)))
}

/** Creates the completion script for a shell. */
export function completionScript(shell: Shell, program: Command): string {
  const table = completionTable(program)
  switch (shell) {
    case 'bash':
      return bashCompletion(table)
    case 'zsh':
      return zshCompletion(table)
    case 'fish':
      return fishCompletion(table)
  }
}
