// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {JobStatus, MAX_CALLBACK_GAS} from "../types/Job.sol";
import {JobWord} from "../types/JobState.sol";
import {IJobCallback} from "../interfaces/IJobCallback.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {JobStore} from "./JobStore.sol";

/// @title Settlement callbacks
/// @notice Calls the contract that a request names, as the last step of settlement, with the gas that the request set.
/// A failing callback can't revert the settlement: the job is flagged, and anyone can retry the call.
abstract contract Callbacks is JobStore {
    /// @dev Gas reserved around the call, for the cold account access, the failure flag and the event.
    uint256 private constant CALLBACK_OVERHEAD = 15_000;

    /// @dev Calls the request's callback, if any, and flags the job if it fails. All other effects must come first.
    function _callBack(bytes32 jobId, JobWord state, address callback, uint256 callbackGas) internal {
        if (callback == address(0)) return;

        // Interaction:
        bool success = _call(jobId, state, callback, callbackGas);

        // Effect: only after a failure, which has reverted anything that the callback did.
        if (!success) _states[jobId] = state.withCallbackPending();
        emit IJobMarket.CallbackCalled({jobId: jobId, callback: callback, success: success});
    }

    /// @dev Reverts if `callbackGas` exceeds the maximum, or is nonzero without a callback.
    function _requireCallback(address callback, uint32 callbackGas) internal pure {
        if (callbackGas > (callback == address(0) ? 0 : MAX_CALLBACK_GAS)) {
            revert IJobMarket.BadCallbackGas(callback, callbackGas, MAX_CALLBACK_GAS);
        }
    }

    /// @dev Calls with exactly `callbackGas`, and copies none of the return data.
    function _call(
        bytes32 jobId,
        JobWord state,
        address callback,
        uint256 callbackGas
    ) internal returns (bool success) {
        // A call gets at most 63/64 of the remaining gas (EIP-150). Without this check, the caller could starve it.
        uint256 required = callbackGas + callbackGas / 63 + CALLBACK_OVERHEAD;
        uint256 found = gasleft();
        if (found < required) revert IJobMarket.CallbackNeedsGas(jobId, found, required);
        (JobStatus status, uint8 outcome, bytes27 resultHash) = _resultOf(state);
        bytes memory data = abi.encodeCall(IJobCallback.onJobSettled, (jobId, status, outcome, resultHash));
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            success := call(callbackGas, callback, 0, add(data, 0x20), mload(data), 0x00, 0x00)
        }
    }
}
