// Types for the parts of wasmbuilder that we use. snarkjs generates its curve with it, and it ships no types.

/** Instructions. */
export type Code = readonly number[];

type Binary =
  | `i64_${"add" | "sub" | "mul" | "and" | "or" | "shl" | "shr_u" | "shr_s"}`
  | `i32_${"add" | "sub" | "mul" | "or" | "eq"}`;

/** Writes the instructions of a function. */
export type CodeBuilder = Readonly<
  Record<Binary, (a: Code, b: Code) => Code> &
    Record<"i32_const" | "i64_const", (value: number | bigint) => Code> &
    Record<"i32_load" | "i64_load", (address: Code, offset: number) => Code> &
    Record<"i64_store", (address: Code, offset: number, value: Code) => Code>
> & {
  getLocal(name: string): Code;
  setLocal(name: string, value: Code): Code;
  call(name: string, ...parameters: readonly Code[]): Code;
  if(condition: Code, then: Code, otherwise?: Code): Code;
  block(body: Code): Code;
  loop(...body: readonly Code[]): Code;
  br(depth: number): Code;
  br_if(depth: number, condition: Code): Code;
};

type FunctionBuilder = {
  addParam(name: string, type: "i32"): void;
  addLocal(name: string, type: "i32" | "i64"): void;
  addCode(...code: readonly Code[]): void;
  getCodeBuilder(): CodeBuilder;
};

/** The curve's WebAssembly module, before compilation. */
export type ModuleBuilder = {
  readonly modules: { readonly bn128: { readonly q: string; readonly r: string } };
  readonly functions: FunctionBuilder[];
  readonly functionIdxByName: Readonly<Record<string, number>>;
  addFunction(name: string): FunctionBuilder;
  exportFunction(name: string): void;
  /** Reserves memory and returns its address. */
  alloc(bytes: number): number;
};

/** A function under construction. */
export type Writer = {
  readonly c: CodeBuilder;
  /** Appends instructions. */
  emit(...code: readonly Code[]): void;
  /** Stores a 64-bit value in a local, and returns the code that reads it. */
  keep(value: Code): Code;
};

/**
 * Defines an exported function. It replaces any existing function of that name for all callers.
 *
 * @param parameters Names of its pointer and count parameters.
 */
export function define(
  module: ModuleBuilder,
  name: string,
  parameters: readonly string[],
  locals: readonly string[] = [],
): Writer {
  const former = module.functionIdxByName[name];
  const made = module.addFunction(former === undefined ? name : `${name}_replaced`);
  if (former === undefined) module.exportFunction(name);
  else module.functions[former] = made;
  for (const parameter of parameters) made.addParam(parameter, "i32");
  for (const local of locals) made.addLocal(local, "i32");
  const c = made.getCodeBuilder();
  let kept = 0;
  return {
    c,
    emit: (...code) => made.addCode(...code),
    keep(value) {
      const local = `kept${kept++}`;
      made.addLocal(local, "i64");
      made.addCode(c.setLocal(local, value));
      return c.getLocal(local);
    },
  };
}
