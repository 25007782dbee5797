// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Vm} from "../support/Vm.sol";

/// @notice Base for invariant suites: deploys a handler, and makes it the fuzzer's only target.
abstract contract InvariantSuite {
    /// @dev The return type that the fuzzer expects from `targetSelectors`.
    struct FuzzSelector {
        address addr;
        bytes4[] selectors;
    }

    Vm internal constant vm = Vm(0x7109709ECfa91a80626fF3989D68f67F5b1DD12D);

    error NotUndone();

    /// @dev Deploys from the artifact, so that the suite doesn't embed the handler's bytecode.
    function deploy(string memory artifact) internal returns (address deployed) {
        bytes memory code = vm.getCode(artifact);
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
            if iszero(deployed) {
                returndatacopy(0, 0, returndatasize())
                revert(0, returndatasize())
            }
        }
    }

    function only(address handler) internal pure returns (address[] memory targets) {
        targets = new address[](1);
        targets[0] = handler;
    }

    function only(address handler, bytes4[] memory selectors) internal pure returns (FuzzSelector[] memory targets) {
        targets = new FuzzSelector[](1);
        targets[0] = FuzzSelector({addr: handler, selectors: selectors});
    }

    /// @dev Reverts to a snapshot, which stays usable.
    function _undo(uint256 id) internal {
        if (!vm.revertToState(id)) revert NotUndone();
    }
}
