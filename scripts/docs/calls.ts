// Compares the hand-written page of the SDK's main calls with their types.
import ts from "typescript";

/** The page that describes `connect` and each method of its connection. */
export const CALLS_PAGE = "docs/reference/sdk-calls.md";

/** A row's member, whether it's marked as optional, and its type if that's written as code. */
const ROW = /^\| `(\w+)(\??)` \| (?:`([^`]+)`|[^|]+) \|/gm;
/** A table's subject, which is a parameter's name or `Returns`, and its rows. */
const TABLE = /^\| `?(\w+)`? \| Type \| Meaning \|\n\|[-|]+\n((?:\|.*\n)*)/gm;

/** Reports calls that the page lacks, and signatures, members and types that differ from those of `connect`. */
export function compareCalls(page: string, checker: ts.TypeChecker, connect: ts.Symbol): readonly string[] {
  const calls = listCalls(checker, connect);
  const sections = new Map(
    page
      .split(/^## /m)
      .slice(1)
      .map((section) => [section.slice(0, section.indexOf("\n")), section]),
  );

  const unknown = [...sections.keys()].filter((name) => !calls.has(name)).map((name) => `${name} isn't a call`);
  const differences = [...calls].flatMap(([name, signature]) => {
    const section = sections.get(name);
    if (section === undefined) return `${name} has no section`;
    return compareSection(section, name, checker, signature);
  });
  return [...unknown, ...differences].map((finding) => `${CALLS_PAGE}: ${finding}`);
}

function listCalls(checker: ts.TypeChecker, connect: ts.Symbol): ReadonlyMap<string, ts.Signature> {
  const getSignatures = (symbol: ts.Symbol) => checker.getTypeOfSymbol(symbol).getCallSignatures();
  const members = getSignatures(connect).flatMap((signature) => getResult(checker, signature).getProperties());
  return new Map([connect, ...members].flatMap((symbol) => getSignatures(symbol).map((each) => [symbol.name, each])));
}

function getResult(checker: ts.TypeChecker, signature: ts.Signature): ts.Type {
  const type = signature.getReturnType();
  return (checker.getAwaitedType(type) ?? type).getNonNullableType();
}

function compareSection(section: string, name: string, checker: ts.TypeChecker, signature: ts.Signature): string[] {
  const findings: string[] = [];

  const parameters = signature.getDeclaration().parameters.map((parameter) => {
    const mark = checker.isOptionalParameter(parameter) ? "?" : "";
    return parameter.name.getText() + mark;
  });
  const usage = `\`${name}(${parameters.join(", ")})\``;
  if (!section.includes(usage)) findings.push(`${name} doesn't show ${usage}`);

  for (const [, subject = "", rows = ""] of section.matchAll(TABLE)) {
    const parameter = signature.parameters.find((each) => each.name === subject);
    if (parameter === undefined && subject !== "Returns") {
      findings.push(`${name} has no parameter ${subject}`);
      continue;
    }

    const type = parameter ? checker.getTypeOfSymbol(parameter).getNonNullableType() : getResult(checker, signature);
    // Callers may ignore a result's members, but can't leave out a required one of a parameter.
    const omitted = parameter ? findOmitted(rows, type) : [];
    for (const finding of [...compareRows(rows, type), ...omitted]) findings.push(`${name}, ${subject}: ${finding}`);
  }
  return findings;
}

const isOptional = (member: ts.Symbol): boolean => Boolean(member.flags & ts.SymbolFlags.Optional);

function findOmitted(rows: string, type: ts.Type): string[] {
  const listed = Array.from(rows.matchAll(ROW), ([, name]) => name);
  return type
    .getProperties()
    .filter((member) => !isOptional(member) && !listed.includes(member.name))
    .map(({ name }) => `${name} is required, but has no row`);
}

function compareRows(rows: string, type: ts.Type): string[] {
  return Array.from(rows.matchAll(ROW)).flatMap(([, name = "", mark, written]) => {
    const member = type.getProperty(name);
    if (member === undefined) return `${name} doesn't exist`;
    if (isOptional(member) !== (mark === "?")) return `${name} is ${isOptional(member) ? "optional" : "required"}`;

    const declared = listDeclaredTypes(member);
    const isRight = written === undefined || declared.includes(written.replaceAll("\\|", "|"));
    return isRight ? [] : `${name} has the type ${declared.join(" or ")}`;
  });
}

/** A member's types as the source spells them, without `readonly` and `undefined`. A union can declare several. */
function listDeclaredTypes(member: ts.Symbol): readonly string[] {
  return (member.declarations ?? []).filter(ts.isPropertySignature).map(({ type }) =>
    (type?.getText() ?? "")
      .replace(/ \| undefined$/, "")
      .replace(/^Readonly<(.*)>$/, "$1")
      .replaceAll("readonly ", ""),
  );
}
