// The people of docs/operate/data-provider.md, and the export that follows the one there.

export type Person = {
  readonly employee: string;
  readonly name: string;
  readonly birthDate: string;
  readonly documentNumber: string;
};

export const PEOPLE: Readonly<Record<"ada" | "juergen", Person>> = {
  ada: { employee: "E-1", name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-123 456" },
  juergen: { employee: "E-2", name: "Jürgen Müller", birthDate: "1975-02-03", documentNumber: "L01X00T47" },
};

export const QUESTION = { attribute: "income", atLeast: "100000 EUR" } as const;

/** Ada has left, and Jürgen's raise turns his no into a yes. */
export const SECOND_MONTH = `employee;name;born;passport;income
E-2;Jürgen Müller;03.02.1975;L01X00T47;101.300,00
E-3;Noor Example;24.11.1988;C22Y11K05;73.000,00
`;
