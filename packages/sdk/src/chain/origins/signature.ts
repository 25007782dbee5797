import {
  decodeAbiParameters,
  encodeAbiParameters,
  type Hex,
  hexToBytes,
  isAddress,
  keccak256,
  parseAbiItem,
  stringToHex,
} from "viem";

/** A parameter of an event or function, which becomes a column. */
export type Parameter = { readonly name: string; readonly type: string; readonly indexed?: boolean | undefined };

/** A parsed event or function. */
export type Signature = {
  /** Its canonical spelling, with names. */
  readonly text: string;
  /** An event's first topic. A function's selector is its first four bytes. */
  readonly hash: Hex;
  readonly inputs: readonly Parameter[];
  readonly outputs: readonly Parameter[];
  readonly columns: readonly string[];
};

const MAX_PARAMETERS = 16;
const NAME = /^[A-Za-z_]\w{0,63}$/;
const WORD_TYPE = /^(address|bool|u?int\d+|bytes\d+)$/;
const CELL_TYPE = /^((address|bool|u?int\d+|bytes\d+)(\[\])?|bytes|string)$/;

/**
 * Parses an event or a function as Solidity declares it.
 *
 * @throws SyntaxError that says what to change, and never repeats the text.
 */
export function parseSignature(kind: "event" | "function", given: string): Signature {
  const declaration = given
    .trim()
    .replace(/^(event|function)\s+|;$/g, "")
    .replace(/\s+/g, " ");
  const item = tryParse(`${kind} ${declaration}`);
  const example =
    kind === "event"
      ? "Transfer(address indexed from, address indexed to, uint256 value)"
      : "balanceOf(address account) returns (uint256 balance)";
  const { name = "", inputs = [], outputs = [] } = item ?? {};
  const all = [...inputs, ...outputs];

  if (!NAME.test(name) || (kind === "function" && outputs.length === 0))
    throw new SyntaxError(`write it like ${example}`);
  if (!all.every((each) => NAME.test(each.name ?? ""))) throw new SyntaxError(`name every parameter, like ${example}`);
  if (all.length > MAX_PARAMETERS) throw new SyntaxError(`it has more than ${MAX_PARAMETERS} parameters`);
  if (!all.every(({ type }) => CELL_TYPE.test(type)))
    throw new SyntaxError("tuples, nested and fixed-size arrays, and arrays of bytes or strings aren't supported");
  if (kind === "function" && !inputs.every(({ type }) => WORD_TYPE.test(type)))
    throw new SyntaxError("arguments can't be arrays, bytes or strings");

  const getNames = (list: readonly Parameter[]): string[] => list.map((each) => each.name);
  const columns =
    kind === "event"
      ? ["block", "transaction", ...getNames(inputs)]
      : [...getNames(inputs), "status", ...getNames(outputs)];
  if (new Set(columns.map((column) => column.toLowerCase())).size < columns.length)
    throw new SyntaxError("two columns would have the same name, so rename a parameter");

  const format = (list: readonly Parameter[]): string =>
    list.map((each) => `${each.type}${each.indexed ? " indexed" : ""} ${each.name}`).join(", ");
  return {
    text: `${name}(${format(inputs)})${kind === "event" ? "" : ` returns (${format(outputs)})`}`,
    hash: keccak256(stringToHex(`${name}(${inputs.map(({ type }) => type).join(",")})`)),
    inputs,
    outputs,
    columns,
  };
}

function tryParse(text: string): (Partial<Pick<Signature, "inputs" | "outputs">> & { name?: string }) | undefined {
  try {
    return parseAbiItem(text) as never;
  } catch {
    return undefined;
  }
}

/** Decodes ABI data into CSV cells. Undefined unless the data starts with the standard encoding of such values. */
export function decodeCells(parameters: readonly Parameter[], data: Hex): readonly string[] | undefined {
  if (parameters.length === 0) return [];
  // A contract can emit a string that isn't UTF-8, which wouldn't survive the round trip.
  const types = parameters.map(({ type }) => ({ type: type === "string" ? "bytes" : type }));
  try {
    const values = decodeAbiParameters(types, data);
    if (!data.toLowerCase().startsWith(encodeAbiParameters(types, values))) return undefined;
    return values.map((value, index) =>
      parameters[index]?.type === "string" ? quote(value as Hex) : [value].flat().join(" ").toLowerCase(),
    );
  } catch {
    return undefined;
  }
}

/** Decodes an indexed parameter. The topic of a string, bytes or array is only its hash. */
export function decodeTopic(parameter: Parameter, topic: Hex): string | undefined {
  return WORD_TYPE.test(parameter.type) ? decodeCells([parameter], topic)?.[0] : topic.toLowerCase();
}

function quote(bytes: Hex): string {
  return `"${new TextDecoder("utf-8", { ignoreBOM: true }).decode(hexToBytes(bytes)).replaceAll('"', '""')}"`;
}

/** ABI-encodes a call's arguments from cells. Undefined if they don't fit the parameters. */
export function encodeCells(parameters: readonly Parameter[], cells: readonly string[]): Hex | undefined {
  const parse = (cell: string, index: number): unknown => {
    const type = parameters[index]?.type ?? "";
    if (type === "address") return isAddress(cell) ? cell : undefined;
    if (type === "bool") return cell === "true" || (cell === "false" ? false : undefined);
    if (type.includes("int")) return /^-?\d+$/.test(cell) ? BigInt(cell) : undefined;
    return /^0x([0-9a-f]{2})+$/i.test(cell) ? cell : undefined;
  };
  const values = cells.map(parse);
  try {
    return values.includes(undefined) ? undefined : encodeAbiParameters(parameters, values);
  } catch {
    return undefined;
  }
}
