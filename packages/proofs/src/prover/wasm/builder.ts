// What is used of wasmbuilder, with which snarkjs writes its curve. It ships no types.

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

/** The module of the curve, before it is compiled. */
export type ModuleBuilder = {
  readonly modules: { readonly bn128: { readonly q: string; readonly r: string } };
  readonly functions: FunctionBuilder[];
  readonly functionIdxByName: Readonly<Record<string, number>>;
  addFunction(name: string): FunctionBuilder;
  exportFunction(name: string): void;
  /** Address of so many bytes that nothing else uses. */
  alloc(bytes: number): number;
};

/** A function that is being written. */
export type Writer = {
  readonly c: CodeBuilder;
  /** Appends instructions. */
  emit(...code: readonly Code[]): void;
  /** Computes a number of 64 bits now, and gives what reads it later. */
  keep(value: Code): Code;
};

/**
 * Begins a function. If the module has one of this name, its callers get the new one.
 *
 * @param module Of the curve.
 * @param name Under which it is exported.
 * @param parameters Names of addresses and counts.
 * @param locals Names of further ones.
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
