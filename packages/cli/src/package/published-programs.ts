// Imported lazily. A dynamic import of the SDK itself would bundle all of it into one chunk, which every command would
// load.
export { findPrograms, PROGRAM_NAME, publishProgram, readProgram, signProgram } from "@quorate/sdk/internal";
