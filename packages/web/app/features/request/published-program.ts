// Few visitors use a program that somebody else published, so its checker loads on demand.
export { readProgram } from "@quorate/sdk/internal";
