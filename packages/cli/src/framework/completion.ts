import { newestPrograms } from "@quorate/programs";
import type { Command } from "commander";
import type { Shell } from "./shells.ts";

/** A completion candidate. */
type Candidate = readonly [word: string, about: string];

/** The candidates after each command, keyed by its path: `""`, `" job"`, `" job run"`. */
function listCandidates(
  command: Command,
  path = "",
  inherited: readonly Candidate[] = [],
): ReadonlyMap<string, readonly Candidate[]> {
  const options = command.options.flatMap(({ long, hidden, description }): Candidate[] =>
    long === undefined || long === null || hidden ? [] : [[long, description]],
  );
  const all = [...options, ...inherited];
  const commands = command.commands.map((child): Candidate => [child.name(), child.description()]);
  const takesProgram = command.registeredArguments.some((argument) => argument.name() === "program");
  const ready = takesProgram ? newestPrograms.map(({ name, title }): Candidate => [name, title]) : [];
  const choices = (command.registeredArguments[0]?.argChoices ?? []).map((word): Candidate => [word, word]);
  return new Map([
    [path, [...ready, ...choices, ...commands, ...all, ["--help", "display help for command"]]],
    ...command.commands.flatMap((child) => [...listCandidates(child, `${path} ${child.name()}`, all)]),
  ]);
}

/** Options that take a value and can come before a subcommand. */
function listValueOptions(command: Command): readonly string[] {
  const own = command.options.flatMap(({ long, required }) => (required && long ? [long] : []));
  return command.commands.length === 0 ? [] : [...own, ...command.commands.flatMap(listValueOptions)];
}

const quote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;
const quoteForFish = (text: string): string => `'${text.replaceAll(/['\\]/g, "\\$&")}'`;

/** Generates the shell script that completes commands, options and files. */
export function completionScript(program: Command, shell: Shell): string {
  const name = program.name();
  const words = listCandidates(program);
  const paths = [...words.keys()].filter((path) => path !== "");
  if (shell === "fish") {
    const lines = [...words].flatMap(([path, next]) =>
      next.map(([word, about]) => {
        const what = word.startsWith("--") ? `-l ${word.slice(2)}` : `-a ${word}`;
        return `complete -c ${name} -n 'test "$(__${name}_path)" = "${path}"' ${what} -d ${quoteForFish(about)}`;
      }),
    );
    return `function __${name}_path
  set -l path ''
  for word in (commandline -opc)[2..]
    contains -- "$path $word" ${paths.map(quoteForFish).join(" ")}; and set path "$path $word"
  end
  echo $path
end
${lines.join("\n")}
`;
  }
  const find = `case "$where $word" in ${paths.map(quote).join("|")}) where="$where $word";; esac`;
  const valued = [...new Set(listValueOptions(program))].join("|");
  // Leaf commands take files. Only their first argument can be one of our candidates.
  const isLast = (path: string): boolean => !paths.some((other) => other.startsWith(`${path} `));
  const cases = (list: (next: readonly Candidate[]) => string): string =>
    [...words]
      .map(([path, next]) => `    ${quote(path)}) last=${isLast(path) ? 1 : 0} next=(${list(next)});;`)
      .join("\n");
  if (shell === "zsh") {
    return `#compdef ${name}
_${name}() {
  local word where='' last previous="\${words[CURRENT-1]}"
  local -a next
  for word in "\${(@)words[2,CURRENT-1]}"; do
    ${find}
  done
  case "$where" in
${cases((next) => next.map(([word, about]) => quote(`${word}:${about}`)).join(" "))}
  esac
  if [[ "\${words[CURRENT]}" == -* ]]; then
    _describe ${name} next
  elif (( last )); then
    next=(\${next:#--*})
    [[ "$where" == *" $previous" ]] && _describe ${name} next
    _files
  else
    case "$previous" in ${valued}) _files;; *) _describe ${name} next;; esac
  fi
}
compdef _${name} ${name}
`;
  }
  return `_${name}() {
  local word where='' next last now="\${COMP_WORDS[COMP_CWORD]}" previous="\${COMP_WORDS[COMP_CWORD-1]}"
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    ${find}
  done
  case "$where" in
${cases((next) => next.map(([word]) => word).join(" "))}
  esac
  COMPREPLY=()
  if [[ "$now" != -* ]]; then
    case "$previous" in ${valued}) return;; esac
    if (( last )); then
      [[ "$where" == *" $previous" ]] && COMPREPLY=($(compgen -W "\${next[*]}" -X '--*' -- "$now"))
      (( \${#COMPREPLY[@]} )) || return 0
      compopt -o filenames 2>/dev/null
      while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -f -- "$now")
      return
    fi
  fi
  COMPREPLY=($(compgen -W "\${next[*]}" -- "$now"))
}
complete -o default -F _${name} ${name}
`;
}
