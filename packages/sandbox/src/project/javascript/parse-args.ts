import { withCode } from "./engine.ts";

type Option = {
  readonly type: string;
  readonly short?: string;
  readonly multiple?: boolean;
  readonly default?: unknown;
};

type Config = {
  readonly args?: readonly string[];
  readonly options?: Readonly<Record<string, Option>>;
  readonly strict?: boolean;
  readonly allowPositionals?: boolean;
  readonly allowNegative?: boolean;
  readonly tokens?: boolean;
};

/** `util.parseArgs`, without tokens. */
export function parseArgs(config: Config = {}): { readonly values: object; readonly positionals: readonly string[] } {
  const { options = {}, strict = true, allowPositionals = !strict, allowNegative } = config;
  if (config.tokens) throw new Error("parseArgs has no tokens in the sandbox.");

  const rest = [...(config.args ?? process.argv.slice(2))];
  const values: Record<string, unknown> = Object.create(null);
  const positionals: string[] = [];
  const find = (name: string): Option | undefined => (Object.hasOwn(options, name) ? options[name] : undefined);

  function readOption(given: string, inline: string | undefined): void {
    const isNegated = allowNegative === true && given.startsWith("no-") && inline === undefined;
    const name = isNegated ? given.slice(3) : given;
    const option = find(name);
    const text = inline ?? (option?.type === "string" ? rest.shift() : undefined);

    const isAmbiguous = inline === undefined && text !== undefined && /^-./.test(text);
    if (strict && option === undefined) refuse("UNKNOWN_OPTION", `Unknown option '${given}'`);
    if (strict && (isAmbiguous || (option?.type === "string") === (text === undefined)))
      refuse("INVALID_OPTION_VALUE", `Option '${given}' has a wrong or missing value`);

    const value = text ?? !isNegated;
    values[name] = option?.multiple ? [...((values[name] as unknown[]) ?? []), value] : value;
  }

  function readLetters(letters: string): void {
    const name = Object.keys(options).find((each) => find(each)?.short === letters[0]) ?? (letters[0] as string);
    const more = letters.slice(1) || undefined;
    const takesValue = find(name)?.type === "string";

    readOption(name, takesValue ? more : undefined);
    if (!takesValue && more !== undefined) readLetters(more);
  }

  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, name, inline] = /^--([^=]+)(?:=(.*))?$/s.exec(arg) ?? [];
    if (arg === "--") positionals.push(...rest.splice(0));
    else if (name !== undefined) readOption(name, inline);
    else if (/^-./.test(arg)) readLetters(arg.slice(1));
    else positionals.push(arg);
  }

  if (positionals.length > 0 && !allowPositionals)
    refuse("UNEXPECTED_POSITIONAL", `Unexpected argument '${positionals[0]}'`);
  for (const [name, option] of Object.entries(options))
    if (option.default !== undefined) values[name] ??= option.default;
  return { values, positionals };
}

function refuse(code: string, message: string): never {
  throw withCode(new TypeError(message), `ERR_PARSE_ARGS_${code}`);
}
