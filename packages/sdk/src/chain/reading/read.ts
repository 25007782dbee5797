import { toContractError } from "../errors/errors.ts";

/**
 * Awaits a chain read, and converts a failure to an error with a stable code.
 *
 * @throws `ContractRefused`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function read<T>(reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    throw toContractError(error);
  }
}
