// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../../../contracts/interfaces/IJobOrders.sol";
import {IJobOrdersV2} from "../../../contracts/interfaces/IJobOrdersV2.sol";
import {IOrderConsumer} from "../../../contracts/interfaces/IOrderConsumer.sol";
import {OUTCOME_FAILED, OUTCOME_OK, OUTCOME_REPORT, Request} from "../../../contracts/types/Job.sol";
import {FailureReason, Order, OrderStatus, OrderTerms, ProgramFile} from "../../../contracts/types/Order.sol";
import {TestToken} from "../tokens/TestToken.sol";
import {MarketTest} from "./MarketTest.sol";
import {MoodyConsumer} from "./OrderActors.sol";

interface VmMocks {
    function mockCallRevert(address callee, bytes calldata data, bytes calldata revertData) external;
    function clearMockedCalls() external;
}

/// @notice `JobOrders` with a program, a funded consumer and keepers, and builders for orders. Hashes are computed here
/// from the text of docs/protocol, independently of the contract.
abstract contract OrdersTest is MarketTest {
    /// @dev A placed order, with its ID and time.
    struct Placed {
        Order order;
        bytes32 id;
        uint256 time;
    }

    // These follow from `defaultTerms`, and from offers of 1,000 to 1,003.
    uint32 internal constant TURN = 400;
    uint32 internal constant DURATION = 3600;
    uint32 internal constant TIMEOUT = 17_600;
    uint32 internal constant GAS = 315_000;
    uint96 internal constant STAKE = 6200;
    uint96 internal constant BUDGET = 6301;
    uint96 internal constant ESCROW = 3159;
    uint96 internal constant COST = 3153;
    uint96 internal constant REPORT_COST = 450;
    uint96 internal constant OPENING_FEE = 50;
    uint96 internal constant ENDING_FEE = 51;

    bytes internal constant INPUT = "six times seven";
    bytes internal constant RESULT = "42";
    bytes32 internal constant KEY = keccak256("result key");

    IJobOrders internal orders;
    MoodyConsumer internal moody;
    address internal consumer;
    /// @dev An agent of providers 0 to 3.
    address internal keeper = address(0x4EE9);
    /// @dev Funded, but nobody's agent.
    address internal stranger = address(0x57A);
    bytes32 internal programId;
    bytes[] internal parts;

    function setUp() public virtual override {
        vm.warp(START);
        market = deploy(300, 7 days);
        orders = IJobOrders(create("JobOrders.sol:JobOrders", abi.encode(market)));
        moody = new MoodyConsumer();
        consumer = address(moody);
        useToken(address(new TestToken("Test", "TST", 6)));
        useProgram(filesOf(3));
    }

    /// @dev From the artifact, so that tests see mutants and weakened contracts.
    function create(string memory artifact, bytes memory args) internal returns (address deployed) {
        bytes memory code = bytes.concat(vm.getCode(artifact), args);
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
            if iszero(deployed) {
                returndatacopy(0, 0, returndatasize())
                revert(0, returndatasize())
            }
        }
    }

    // Parties

    function useToken(address token_) internal {
        token = TestToken(token_);
        for (uint256 i; i < 5; ++i) fund(provider(i), FUNDS);
        for (uint256 i; i < 4; ++i) {
            vm.prank(provider(i));
            market.authorize(keeper, token_, 0, 0, type(uint40).max);
        }
        deposit(consumer, FUNDS);
        deposit(keeper, FUNDS);
        deposit(stranger, FUNDS);
    }

    function approve(uint96 amount) internal {
        token.mint(address(this), amount);
        token.approve(address(orders), amount);
    }

    function deposit(address account, uint96 amount) internal {
        approve(amount);
        orders.deposit(address(token), account, amount);
    }

    /// @dev Deposits directly into the market account of `JobOrders`, which doesn't record it.
    function donate(uint96 amount) internal {
        token.mint(address(this), amount);
        token.approve(address(market), amount);
        market.deposit(address(token), address(orders), amount);
    }

    function balanceOf(address account) internal view returns (uint96) {
        return orders.balanceOf(address(token), account);
    }

    function providersOf(uint256 count) internal pure returns (address[] memory providers) {
        providers = new address[](count);
        for (uint256 i; i < count; ++i) providers[i] = provider(i);
    }

    function rankOf(Placed memory placed_, uint256 rank) internal pure returns (address) {
        address[] memory providers = placed_.order.terms.providers;
        return providers[((uint256(placed_.id) % providers.length) + rank) % providers.length];
    }

    // Programs

    /// @dev Builds a program of `count` files, starting with the manifest and the input.
    function filesOf(uint256 count) internal pure returns (ProgramFile[] memory files) {
        files = new ProgramFile[](count);
        files[0].content = "a manifest";
        files[1].name = "input";
        for (uint8 i = 2; i < count; ++i) files[i] = ProgramFile(string(abi.encodePacked("m", 95 + i)), abi.encode(i));
    }

    function partsOf(ProgramFile[] memory files) internal pure returns (bytes[] memory parts_) {
        parts_ = new bytes[](files.length);
        for (uint256 i; i < files.length; ++i) {
            bool isInput = keccak256(bytes(files[i].name)) == keccak256("input");
            parts_[i] = abi.encodePacked(isInput ? bytes32(0) : sha256(files[i].content), files[i].name);
        }
    }

    function useProgram(ProgramFile[] memory files) internal {
        programId = orders.publish(files);
        bytes[] memory hashed = partsOf(files);
        delete parts;
        for (uint256 i; i < hashed.length; ++i) parts.push(hashed[i]);
    }

    /// @dev RFC 2104, for a key of any length.
    function hmac(bytes memory key, bytes memory message) internal pure returns (bytes32) {
        (bytes32 head, bytes32 tail) = (key.length > 64 ? sha256(key) : bytes32(key), 0);
        require(key.length <= 32 || key.length > 64, "no key here has this length");
        bytes32 ones = bytes32(type(uint256).max / 255);
        (bytes32 inner, bytes32 outer) = (bytes32(uint256(ones) * 0x36), bytes32(uint256(ones) * 0x5c));
        bytes32 digest = sha256(abi.encodePacked(head ^ inner, tail ^ inner, message));
        return sha256(abi.encodePacked(head ^ outer, tail ^ outer, digest));
    }

    /// @dev RFC 5869, for 32 bytes.
    function hkdf(bytes32 secret, bytes memory salt, bytes memory info) internal pure returns (bytes32) {
        return hmac(abi.encode(hmac(salt, abi.encode(secret))), abi.encodePacked(info, uint8(1)));
    }

    function contentHashOf(bytes32 inputHash, uint256 nonce_) internal view returns (bytes32) {
        bytes32 key = hkdf(
            keccak256("quorate/requester/public/v1"),
            abi.encodePacked(nonce_, block.chainid, market),
            "quorate/requester/package-key/v1"
        );
        key = hkdf(key, "", "quorate/content-key/v1");
        bytes memory all = abi.encode(bytes32("quorate/package-parts/v1"));
        for (uint32 i; i < 8 || (parts.length > 8 && i < 16); ++i) {
            bytes memory part;
            if (i < parts.length) part = bytes32(parts[i]) == 0 ? abi.encodePacked(inputHash, "input") : parts[i];
            bytes32 salt = hkdf(key, "", abi.encodePacked("quorate/part-salt/v1", i));
            all = abi.encodePacked(all, keccak256(abi.encodePacked(salt, part)));
        }
        return keccak256(all);
    }

    // Orders

    function defaultTerms() internal view returns (OrderTerms memory terms) {
        (terms.token, terms.providers) = (address(token), providersOf(4));
        (terms.seats, terms.quorum, terms.spares) = (3, 2, 1);
        (terms.maxPrice, terms.bond, terms.keeperFee) = (2 * PRICE, BOND, OPENING_FEE + ENDING_FEE);
        (terms.commitWindow, terms.revealWindow, terms.turn, terms.timeout) = (WINDOW, REVEAL, TURN, TIMEOUT);
        terms.callbackGas = GAS;
    }

    function place() internal returns (Placed memory) {
        return place(defaultTerms());
    }

    function place(OrderTerms memory terms) internal returns (Placed memory) {
        vm.prank(consumer);
        return describe(orders.placeOrder(programId, INPUT, terms), terms);
    }

    /// @dev Rebuilds an order from its ID, by searching for its nonce.
    function describe(bytes32 orderId, OrderTerms memory terms) internal view returns (Placed memory placed_) {
        placed_ = Placed(Order(consumer, 0, programId, sha256(INPUT), terms), orderId, clock);
        while (keccak256(abi.encode(placed_.order)) != orderId) {
            require(++placed_.order.nonce < 300, "the ID is the order's hash");
        }
    }

    function prefixOf(bytes32 orderId, address caller) internal pure returns (uint128) {
        return uint128(uint256(keccak256(abi.encode(orderId, caller))) >> 128);
    }

    /// @dev The request that an honest keeper builds.
    function requestOf(Placed memory placed_, address caller) internal returns (Request memory request) {
        OrderTerms memory terms = placed_.order.terms;
        request = requestFor(terms.seats, terms.quorum, terms.spares, 0);
        (request.requester, request.callback, request.callbackGas) = (address(orders), address(orders), 200_000);
        (request.priceCeiling, request.bond, request.carrierFee) = (terms.maxPrice, terms.bond, terms.maxPrice / 20);
        (request.commitWindow, request.revealWindow) = (terms.commitWindow, terms.revealWindow);
        request.standbyBps = 500;
        request.expiry = uint40(placed_.time + terms.timeout);
        request.nonce |= uint256(prefixOf(placed_.id, caller)) << 128;
        request.contentHash = contentHashOf(placed_.order.inputHash, request.nonce);
    }

    function openAs(address caller, address provider_, Placed memory placed_, Case memory job) internal {
        vm.prank(caller);
        orders.open(placed_.order, provider_, parts, job.request, job.terms.spares, job.offers);
        panels[job.id] = keccak256(abi.encode(job.terms));
    }

    function announceAs(address caller, address provider_, Placed memory placed_, Request memory request) internal {
        vm.prank(caller);
        orders.announce(placed_.order, provider_, request);
    }

    /// @dev Opens a job as the first rank's keeper.
    function start(Placed memory placed_) internal returns (Case memory job) {
        job = caseOf(requestOf(placed_, keeper));
        openAs(keeper, rankOf(placed_, 0), placed_, job);
    }

    function commitAll(Case memory job, uint8 outcome, bytes memory result) internal {
        bytes32 resultHash = outcome == OUTCOME_REPORT ? bytes32(0) : keccak256(bytes.concat(KEY, result));
        for (uint8 seat; seat < job.terms.seats; ++seat) commit(job, seat, outcome, resultHash);
    }

    /// @dev Has all seats cast the same vote, which settles the job.
    function finish(Case memory job, uint8 outcome) internal {
        commitAll(job, outcome, RESULT);
        revealAll(job);
    }

    /// @dev Settles the job, but the market's callback fails.
    function finishUnrecorded(Case memory job, uint8 outcome) internal {
        VmMocks(address(vm)).mockCallRevert(address(orders), abi.encodePacked(orders.onJobSettled.selector), "");
        finish(job, outcome);
        VmMocks(address(vm)).clearMockedCalls();
    }

    function recover(Case memory job) internal {
        IJobOrdersV2(address(orders)).recoverSettlement(job.id);
    }

    function computed(Placed memory placed_) internal returns (Case memory job) {
        job = start(placed_);
        finish(job, OUTCOME_OK);
    }

    function failed(Placed memory placed_) internal {
        finish(start(placed_), OUTCOME_FAILED);
    }

    function deliverAs(address caller, Placed memory placed_, Case memory job) internal {
        vm.prank(caller);
        orders.deliver(placed_.order, job.id, KEY, RESULT);
    }

    function failAs(address caller, Placed memory placed_) internal {
        vm.prank(caller);
        orders.fail(placed_.order);
    }

    function encodeDeliver(Placed memory placed_, Case memory job) internal pure returns (bytes memory) {
        return abi.encodeCall(IJobOrders.deliver, (placed_.order, job.id, KEY, RESULT));
    }

    /// @dev The call that settles a job whose three seats have committed.
    function encodeReveal(Case memory job) internal view returns (bytes memory) {
        return abi.encodeCall(market.reveal, (job.id, job.terms, placed[job.id], openingsOf(job, list(0, 1, 2))));
    }

    // Assertions

    function hasStatus(Placed memory placed_, OrderStatus expected) internal view {
        same(uint256(orders.stateOf(placed_.id).status), uint256(expected), "the order's status");
    }

    function wasTold(Placed memory placed_, bytes memory result) internal view {
        same(moody.calls(placed_.id), 1, "the consumer was called once");
        bytes memory data = abi.encodeCall(IOrderConsumer.receiveResult, (placed_.id, result));
        same(moody.told(placed_.id), keccak256(data), "with the result");
    }

    function wasTold(Placed memory placed_, FailureReason reason) internal view {
        same(moody.calls(placed_.id), 1, "the consumer was called once");
        bytes memory data = abi.encodeCall(IOrderConsumer.receiveFailure, (placed_.id, reason));
        same(moody.told(placed_.id), keccak256(data), "with the reason");
    }

    /// @dev Asserts the three balances, and that they add up to the market account. No order may be live.
    function hasBalances(uint256 ofConsumer, uint256 ofKeeper, uint256 ofStranger) internal view {
        same(balanceOf(consumer), ofConsumer, "the consumer's balance");
        same(balanceOf(keeper), ofKeeper, "the keeper's balance");
        same(balanceOf(stranger), ofStranger, "the stranger's balance");
        same(freeOf(address(orders)), ofConsumer + ofKeeper + ofStranger, "the market account");
    }

    function expectEvent() internal {
        vm.expectEmit(true, true, true, true, address(orders));
    }

    function expectError(bytes4 selector, bytes memory args) internal {
        vm.expectRevert(bytes.concat(selector, args));
    }

    function expectStatus(Placed memory placed_, OrderStatus found) internal {
        expectError(IJobOrders.WrongOrderStatus.selector, abi.encode(placed_.id, found));
    }
}
