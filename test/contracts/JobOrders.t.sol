// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {JobMarket} from "../../contracts/JobMarket.sol";
import {IJobOrders} from "../../contracts/interfaces/IJobOrders.sol";
import {IJobOrdersV2} from "../../contracts/interfaces/IJobOrdersV2.sol";
import {ILedger} from "../../contracts/interfaces/ILedger.sol";
import {IJobMarket} from "../../contracts/interfaces/IJobMarket.sol";
import {IWindows} from "../../contracts/interfaces/IWindows.sol";
import {JobStatus, OUTCOME_FAILED, OUTCOME_OK, OUTCOME_REPORT, Request, SET_VOTES} from "../../contracts/types/Job.sol";
import {FailureReason, Order, OrderState, OrderStatus, OrderTerms, ProgramFile} from "../../contracts/types/Order.sol";
import {CallingToken, MoodyConsumer, SilentToken} from "./support/OrderActors.sol";
import {OrdersTest} from "./support/OrdersTest.sol";
import {OrderVectors} from "./support/OrderVectors.sol";
import {VmStorage} from "./support/VmStorage.sol";
import {BlocklistToken, WeirdToken} from "./support/WeirdTokens.sol";

/// @notice Programs, balances and O2 of docs/protocol/orders.md.
contract OrderPlacingTest is OrdersTest {
    function refusesProgram(ProgramFile[] memory files) private {
        expectError(IJobOrders.MalformedProgram.selector, "");
        orders.publish(files);
    }

    function refusesTerms(OrderTerms memory terms, bytes4 selector, bytes memory args) private {
        vm.prank(consumer);
        expectError(selector, args);
        orders.placeOrder(programId, INPUT, terms);
    }

    function test_TheMarketAndItsWindowsAreKnown() public view {
        same(orders.market(), address(market), "market");
        same(IJobOrdersV2(address(orders)).version(), 2, "version");
        same(orders.minWindow(), 300, "shortest window");
        same(orders.maxWindow(), 7 days, "longest window");
    }

    function test_AProgramIsEmittedAndDated() public {
        ProgramFile[] memory files = filesOf(16);
        bytes32 id = keccak256(abi.encode(partsOf(files)));
        same(orders.publishedAt(id), 0, "unknown before");
        for (uint256 round; round < 2; ++round) {
            skip(5);
            expectEvent();
            emit IJobOrders.ProgramPublished(id, files);
            same(orders.publish(files), id, "the ID");
            same(orders.publishedAt(id), clock, "the latest publication");
        }
    }

    function test_MalformedProgramsAreRefused() public {
        refusesProgram(new ProgramFile[](0));
        refusesProgram(filesOf(17));
        string[3][5] memory names = [
            ["a", "input", "m"],
            ["", "input", ""],
            ["", "inputs", "m"],
            ["", "input", "input"],
            ["input", "a", "m"]
        ];
        for (uint256 i; i < names.length; ++i) {
            ProgramFile[] memory named = new ProgramFile[](3);
            for (uint256 k; k < 3; ++k) named[k].name = names[i][k];
            refusesProgram(named);
        }
        ProgramFile[] memory files = filesOf(2);
        files[1].content = "x";
        refusesProgram(files);
    }

    function testFuzz_OrderBalancesFollowDepositsAndWithdrawals(uint64 paid, uint64 taken) public {
        address payee = address(0xFEE);
        approve(paid);
        expectEvent();
        emit IJobOrders.Deposited(address(token), keeper, address(this), paid);
        orders.deposit(address(token), keeper, paid);
        uint96 balance = FUNDS + paid;
        if (taken > balance) {
            expectError(IJobOrders.InsufficientBalance.selector, abi.encode(token, keeper, balance, taken));
        } else {
            balance -= taken;
            expectEvent();
            emit IJobOrders.Withdrawn(address(token), keeper, payee, taken);
        }
        vm.prank(keeper);
        orders.withdraw(address(token), payee, taken);
        hasBalances(FUNDS, balance, FUNDS);
        same(token.balanceOf(payee), FUNDS + paid - balance, "paid out");
        same(token.balanceOf(address(orders)), 0, "the contract keeps no tokens");
    }

    function test_OrderMoneyNeverGoesToNobody() public {
        address[2] memory useless = [address(0), address(orders)];
        for (uint256 i; i < 2; ++i) {
            expectError(IJobOrders.UselessAddress.selector, abi.encode(useless[i]));
            orders.deposit(address(token), useless[i], 0);
            expectError(IJobOrders.UselessAddress.selector, abi.encode(useless[i]));
            orders.withdraw(address(token), useless[i], 0);
        }
        expectError(ILedger.UselessAddress.selector, abi.encode(market));
        orders.withdraw(address(token), address(market), 0);
    }

    function test_AnOrderLocksItsBudgetAndIsEmitted() public {
        for (uint64 count; count < 2; ++count) {
            Order memory order = Order(consumer, count, programId, sha256(INPUT), defaultTerms());
            bytes32 id = keccak256(abi.encode(order));
            expectEvent();
            emit IJobOrders.OrderPlaced(id, consumer, order, START + TIMEOUT, INPUT);
            vm.prank(consumer);
            same(orders.placeOrder(programId, INPUT, order.terms), id, "the ID");
            OrderState memory state = OrderState(OrderStatus.Waiting, 0, START, 0, address(0), address(0), 0);
            same(keccak256(abi.encode(orders.stateOf(id))), keccak256(abi.encode(state)), "the state");
        }
        same(balanceOf(consumer), FUNDS - 2 * BUDGET, "two budgets are locked");
    }

    function test_TheBalanceMustCoverTheBudget() public {
        consumer = address(0xC0);
        deposit(consumer, BUDGET - 1);
        bytes memory args = abi.encode(token, consumer, BUDGET - 1, BUDGET);
        refusesTerms(defaultTerms(), IJobOrders.InsufficientBalance.selector, args);
        deposit(consumer, 1);
        place();
        same(balanceOf(consumer), 0, "all is locked");
    }

    function test_TheProgramMustBePublished() public {
        programId = keccak256("unknown");
        refusesTerms(defaultTerms(), IJobOrders.UnknownProgram.selector, abi.encode(programId));
    }

    function test_TheInputIsLimited() public {
        OrderTerms memory terms = defaultTerms();
        vm.prank(consumer);
        orders.placeOrder(programId, new bytes(65_536), terms);
        expectError(IJobOrders.TooManyBytes.selector, abi.encode(65_537, 65_536));
        orders.placeOrder(programId, new bytes(65_537), terms);
    }

    function test_ProvidersAreDistinctAndFillThePanel() public {
        OrderTerms memory terms = defaultTerms();
        terms.timeout = type(uint32).max;
        terms.providers = providersOf(3);
        refusesTerms(terms, IJobOrders.BadProviderCount.selector, abi.encode(3, 4, 16));
        terms.providers = providersOf(17);
        refusesTerms(terms, IJobOrders.BadProviderCount.selector, abi.encode(17, 4, 16));
        terms.providers = providersOf(16);
        place(terms);
        terms.providers[15] = provider(0);
        refusesTerms(terms, IJobOrders.BadProvider.selector, abi.encode(provider(0)));
        terms.providers[0] = address(0);
        refusesTerms(terms, IJobOrders.BadProvider.selector, abi.encode(0));
    }

    function test_TheQuorumIsAMajorityOfAtLeastTwo() public {
        OrderTerms memory terms = defaultTerms();
        (terms.providers, terms.timeout) = (providersOf(7), type(uint32).max);
        for (terms.seats = 0; terms.seats < 7; ++terms.seats) {
            for (terms.quorum = 0; terms.quorum < 8; ++terms.quorum) {
                if (terms.quorum > 1 && terms.quorum <= terms.seats && 2 * terms.quorum > terms.seats) place(terms);
                else refusesTerms(terms, IJobOrders.BadQuorum.selector, abi.encode(terms.seats, terms.quorum));
            }
        }
    }

    function test_WindowsAndTheTurnAreWithinTheMarketsLimits() public {
        uint32[4] memory windows = [uint32(299), 300, 7 days, 7 days + 1];
        for (uint256 i; i < 12; ++i) {
            (OrderTerms memory terms, uint32 window) = (defaultTerms(), windows[i % 4]);
            terms.timeout = type(uint32).max;
            if (i / 4 == 0) terms.commitWindow = window;
            else if (i / 4 == 1) terms.revealWindow = window;
            else terms.turn = window;
            if (i % 4 == 1 || i % 4 == 2) place(terms);
            else refusesTerms(terms, IWindows.WindowOutOfRange.selector, abi.encode(window, 300, 7 days));
        }
    }

    function test_TheTimeoutLetsEveryKeeperTry() public {
        OrderTerms memory terms = defaultTerms();
        terms.timeout = TIMEOUT - 1;
        refusesTerms(terms, IJobOrders.TimeoutTooShort.selector, abi.encode(TIMEOUT - 1, TIMEOUT));
    }

    function test_CallbackGasIsLimited() public {
        OrderTerms memory terms = defaultTerms();
        terms.callbackGas = 5_000_000;
        place(terms);
        ++terms.callbackGas;
        refusesTerms(terms, IJobOrders.TooMuchCallbackGas.selector, abi.encode(5_000_001, 5_000_000));
    }

    function testFuzz_BudgetStakeAndTimeoutFollowTheTerms(
        uint96 price,
        uint96 fee,
        uint32 window,
        uint8 size
    ) public view {
        OrderTerms memory terms = defaultTerms();
        (terms.maxPrice, terms.keeperFee, terms.commitWindow) = (price, fee, window);
        (terms.seats, terms.spares) = (size / 16, size % 16);
        uint256 stake = uint256(price) * terms.seats + uint256(price / 20) * (terms.spares + 1);
        same(orders.stakeOf(terms), stake, "stake");
        same(orders.budgetOf(terms), stake + fee, "budget");
        uint256 windows = uint256(window) * (terms.spares + 1);
        same(orders.minTimeoutOf(terms), 4 * (2 * windows - windows / 2 + REVEAL + 2 * TURN), "timeout");
    }

    // Odd tokens

    function test_TokensThatChargeForTransfersAreRefused() public {
        WeirdToken weird = new WeirdToken();
        useToken(address(weird));
        approve(100);
        weird.setFee(1);
        vm.expectRevert();
        orders.deposit(address(token), keeper, 100);
        // Tokens that were sent to the contract by mistake don't hide the fee.
        weird.mint(address(orders), 10);
        expectError(ILedger.UnexpectedTransfer.selector, abi.encode(token, 99, 100));
        orders.deposit(address(token), keeper, 100);
        hasBalances(FUNDS, FUNDS, FUNDS);
    }

    function test_TokensThatReturnNothingWork() public {
        SilentToken silent = new SilentToken();
        silent.mint(address(this), 100);
        silent.approve(address(orders), 100);
        orders.deposit(address(silent), address(this), 60);
        orders.deposit(address(silent), address(this), 40);
        orders.withdraw(address(silent), keeper, 70);
        same(silent.balanceOf(keeper), 70, "paid out");
        same(orders.balanceOf(address(silent), address(this)), 30, "left");
    }

    function test_BlockedPartiesStopNoOrder() public {
        BlocklistToken blocking = new BlocklistToken();
        useToken(address(blocking));
        blocking.setBlocked(consumer, true);
        blocking.setBlocked(keeper, true);
        blocking.setBlocked(address(orders), true);
        Placed memory order = place();
        deliverAs(keeper, order, computed(order));
        wasTold(order, RESULT);
        expectError(BlocklistToken.Blocked.selector, abi.encode(keeper));
        vm.prank(keeper);
        orders.withdraw(address(token), keeper, FUNDS);
        vm.prank(keeper);
        orders.withdraw(address(token), stranger, FUNDS);
        same(token.balanceOf(stranger), FUNDS, "withdrawn to another address");
    }

    function test_RebasesChangeNoBalance() public {
        WeirdToken weird = new WeirdToken();
        useToken(address(weird));
        Placed memory order = place();
        Case memory job = start(order);
        weird.mint(address(market), 500);
        finish(job, OUTCOME_OK);
        weird.shrink(address(market), 501);
        deliverAs(keeper, order, job);
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
        approve(1);
        vm.expectPartialRevert(ILedger.BalanceBelowHeld.selector);
        orders.deposit(address(token), keeper, 1);
    }

    function test_AHookThatSettlesAJobFindsExactBooks() public {
        CallingToken calling = new CallingToken();
        useToken(address(calling));
        // In a deposit's first transfer, in its second, and in a withdrawal.
        for (uint96 round = 1; round <= 3; ++round) {
            Case memory job = start(place());
            commitAll(job, OUTCOME_REPORT, "");
            approve(9000);
            calling.arm(round == 2 ? 2 : 1, address(market), encodeReveal(job));
            if (round == 3) vm.prank(stranger);
            if (round == 3) orders.withdraw(address(token), stranger, 18_000);
            else orders.deposit(address(token), stranger, 9000);
            same(balanceOf(keeper), FUNDS - round * REPORT_COST, "the keeper pays the job's cost");
        }
        same(balanceOf(stranger), FUNDS, "the stranger has its own");
    }

    function test_AHookThatDepositsAgainIsCountedOnce() public {
        CallingToken calling = new CallingToken();
        useToken(address(calling));
        calling.mint(address(calling), 5);
        vm.prank(address(calling));
        calling.approve(address(orders), 5);
        approve(100);
        calling.arm(1, address(orders), abi.encodeCall(orders.deposit, (address(token), stranger, 5)));
        orders.deposit(address(token), keeper, 100);
        hasBalances(FUNDS, FUNDS + 100, FUNDS + 5);
    }
}

/// @notice O3 to O5, O9 and turns.
contract OrderOpeningTest is OrdersTest {
    /// @dev Both `announce` and `open` refuse a request.
    function refuses(
        address caller,
        address provider_,
        Placed memory order,
        Case memory job,
        bytes memory why
    ) private {
        vm.expectRevert(why);
        announceAs(caller, provider_, order, job.request);
        vm.expectRevert(why);
        openAs(caller, provider_, order, job);
    }

    function refusesRequest(Placed memory order, Request memory request) private {
        bytes memory why = abi.encodeWithSelector(IJobOrders.RequestMismatch.selector, order.id);
        refuses(keeper, rankOf(order, 0), order, unsigned(request), why);
    }

    function unsigned(Request memory request) private pure returns (Case memory job) {
        job.request = request;
    }

    /// @dev The view names this second, and a keeper is refused before it and accepted from it on.
    function mayActFrom(Placed memory order, address provider_, uint256 expected) private {
        (uint256 earliest, uint256 latest) = orders.turnOf(order.order, provider_);
        same(earliest, expected, "earliest");
        same(latest, order.time + TIMEOUT - DURATION, "latest");
        Request memory request = requestOf(order, keeper);
        vm.warp(expected - 1);
        bytes memory why = abi.encodeWithSelector(IJobOrders.NotInTurn.selector, order.id, expected);
        refuses(keeper, provider_, order, unsigned(request), why);
        vm.warp(expected);
        announceAs(keeper, provider_, order, request);
        vm.warp(clock);
    }

    function hasState(Placed memory order, OrderState memory state) private view {
        same(keccak256(abi.encode(orders.stateOf(order.id))), keccak256(abi.encode(state)), "the state");
    }

    function test_AnAnnouncementLinksJobOrderAndConsumer() public {
        Placed memory order = place();
        Request memory request = requestOf(order, keeper);
        (bytes32 jobId, address first) = (requestDigest(request), rankOf(order, 0));
        expectEvent();
        emit IJobOrders.OrderAnnounced(order.id, jobId, consumer, keeper);
        vm.expectEmit(true, true, true, true, address(market));
        emit IJobMarket.JobAnnounced(jobId, address(orders), request);
        vm.prank(keeper);
        same(orders.announce(order.order, first, request), jobId, "the job ID");
        hasState(order, OrderState(OrderStatus.Waiting, 0, START, 0, address(0), address(0), 0));
        same(orders.orderOf(jobId), bytes32(0), "nothing is stored");
    }

    function test_OpeningTakesTheEscrowFromTheKeeper() public {
        Placed memory order = place();
        skip(2 * TURN);
        (Case memory job, address third) = (caseOf(requestOf(order, keeper)), rankOf(order, 2));
        expectEvent();
        emit IJobOrders.OrderOpened(order.id, job.id, consumer, keeper, ESCROW);
        vm.prank(keeper);
        same(orders.open(order.order, third, parts, job.request, 1, job.offers), job.id, "the job ID");
        sameStatus(status(job), JobStatus.Committing, "the job is open");
        same(orders.orderOf(job.id), order.id, "the job's order");
        hasState(order, OrderState(OrderStatus.Running, 4, START, 0, keeper, address(token), ESCROW));
        same(balanceOf(keeper), FUNDS - ESCROW, "the stake");
        same(freeOf(address(orders)), 3 * FUNDS - ESCROW, "the market took the same");
    }

    function test_AJobMayHaveFewerSpares() public {
        Placed memory order = place();
        Case memory job = caseOf(requestOf(order, keeper));
        assembly {
            mstore(mload(add(job, 0x60)), 3) // `job.offers.length`
        }
        fillTerms(job);
        job.terms.spares = 0;
        openAs(keeper, rankOf(order, 0), order, job);
        same(balanceOf(keeper), FUNDS - 3 * 1002 - 100, "no standby fee");
    }

    function test_AJobMayHaveAsFewSeatsAsTheQuorum() public {
        Placed memory order = place();
        (Request memory request, address first) = (requestOf(order, keeper), rankOf(order, 0));
        request.seats = 4;
        refusesRequest(order, request);
        request.seats = 1;
        refuses(keeper, first, order, unsigned(request), abi.encodeWithSelector(IJobMarket.BadQuorum.selector, 1, 2));

        request.seats = 2;
        Case memory job = caseOf(request);
        openAs(keeper, first, order, job);
        same(balanceOf(keeper), FUNDS - 2 * 1002 - 50 - 100, "two seats, a spare and the settlement fee");

        finish(job, OUTCOME_OK);
        deliverAs(keeper, order, job);
        hasBalances(FUNDS - 2001 - 50 - 100 - 101, FUNDS + 101, FUNDS);
    }

    function test_AKeeperCannotEmptyItsStorageSlot() public {
        bytes32 slot = keccak256(abi.encode(keeper, keccak256(abi.encode(token, 0))));
        same(uint256(VmStorage(address(vm)).load(address(orders), slot)), FUNDS, "the keeper's slot");

        start(place());
        vm.prank(keeper);
        orders.withdraw(address(token), keeper, FUNDS - ESCROW);
        check(VmStorage(address(vm)).load(address(orders), slot) != 0, "the callback finds it in use");
    }

    function test_AKeeperNeedsItsStake() public {
        Placed memory order = place();
        address first = rankOf(order, 0);
        Case memory job = caseOf(requestOf(order, first));
        deposit(first, ESCROW - 1);
        expectError(IJobOrders.InsufficientBalance.selector, abi.encode(token, first, ESCROW - 1, ESCROW));
        openAs(first, first, order, job);
        deposit(first, STAKE - ESCROW);
        expectError(IJobOrders.InsufficientBalance.selector, abi.encode(token, first, STAKE - 1, STAKE));
        announceAs(first, first, order, job.request);
        deposit(first, 1);
        announceAs(first, first, order, job.request);
        openAs(first, first, order, job);
    }

    function test_OnlyAWaitingOrderGetsAJob() public {
        Placed memory order = place();
        start(order);
        Case memory second = caseOf(requestOf(order, keeper));
        skip(TURN);
        bytes4 selector = IJobOrders.WrongOrderStatus.selector;
        refuses(
            keeper,
            rankOf(order, 1),
            order,
            second,
            abi.encodeWithSelector(selector, order.id, OrderStatus.Running)
        );
        ++order.order.terms.maxPrice;
        order.id = keccak256(abi.encode(order.order));
        refuses(keeper, address(0), order, second, abi.encodeWithSelector(selector, order.id, OrderStatus.None));
    }

    function test_EveryFixedFieldOfTheRequestIsChecked() public {
        Placed memory order = place();
        bytes memory honest = abi.encode(requestOf(order, keeper));
        // All but the three hashes, the encryption key, the expiry and the nonce.
        for (uint256 field; field < 20; ++field) {
            if (field >= 2 && field < 6) continue;
            bytes memory words = bytes.concat(honest);
            words[32 * field + 31] ^= 0x05;
            refusesRequest(order, abi.decode(words, (Request)));
        }
        Request memory request = abi.decode(honest, (Request));
        ++request.expiry;
        refusesRequest(order, request);
    }

    function test_SetVotesAreAllowedOnlyWhereTheyAreSafe() public {
        market = deploy(1, 7 days);
        orders = IJobOrders(create("JobOrders.sol:JobOrders", abi.encode(market)));
        useToken(address(token));
        useProgram(filesOf(3));
        for (uint8 i; i < 12; ++i) {
            OrderTerms memory terms = defaultTerms();
            (terms.spares, terms.commitWindow, terms.bond) = (i % 2, 299 + ((i / 2) % 2), terms.maxPrice - 1 + i / 4);
            Placed memory order = place(terms);
            Request memory request = requestOf(order, keeper);
            request.flags = SET_VOTES;
            bool isSafe = terms.commitWindow == 300 && (terms.spares == 0 || i >= 4);
            if (isSafe) announceAs(keeper, rankOf(order, 0), order, request);
            else refusesRequest(order, request);
            request.flags = SET_VOTES + 1;
            refusesRequest(order, request);
        }
    }

    function testFuzz_NoncesBelongToOneOrderAndKeeper(bytes32 orderId, address caller) public view {
        same(orders.noncePrefixOf(orderId, caller), prefixOf(orderId, caller), "prefix");
    }

    function test_AnotherKeepersNonceIsRefused() public {
        Placed memory order = place();
        Request memory request = requestOf(order, stranger);
        bytes memory args = abi.encode(request.nonce, prefixOf(order.id, keeper));
        refuses(
            keeper,
            rankOf(order, 0),
            order,
            unsigned(request),
            bytes.concat(IJobOrders.ForeignNonce.selector, args)
        );
    }

    function test_ProgramsOfEverySizeOpen() public {
        uint8[4] memory sizes = [2, 8, 9, 16];
        for (uint256 i; i < sizes.length; ++i) {
            useProgram(filesOf(sizes[i]));
            start(place());
        }
    }

    /// @dev The contract agrees with `contentHashOf` wherever a job opens, so this ties it to the TypeScript packages.
    function test_HashesAreThoseOfTheSdk() public {
        for (uint256 i; i < OrderVectors.COUNT; ++i) {
            OrderVectors.Vector memory vector = OrderVectors.get(i);
            useProgram(vector.files);
            same(programId, vector.programId, "the program ID");
            vm.chainId(vector.chainId);
            market = JobMarket(vector.market);
            same(contentHashOf(sha256(vector.input), vector.nonce), vector.contentHash, "the content hash");
        }
    }

    function test_OtherContentIsRefused() public {
        Placed memory order = place();
        Request memory request = requestOf(order, keeper);
        (bytes32 required, address first) = (request.contentHash, rankOf(order, 0));
        request.contentHash = OTHER;
        expectError(IJobOrders.ContentMismatch.selector, abi.encode(OTHER, required));
        openAs(keeper, first, order, unsigned(request));
        useProgram(filesOf(4));
        expectError(IJobOrders.ProgramMismatch.selector, abi.encode(programId, order.order.programId));
        openAs(keeper, first, order, unsigned(request));
    }

    function test_EveryPlaceNeedsAListedProvider() public {
        Placed memory order = place();
        for (uint256 i; i < 4; ++i) {
            (Case memory job, address first) = (caseOf(requestOf(order, keeper)), rankOf(order, 0));
            job.offers[i] = offerBy(job.id, 4, PRICE);
            expectError(IJobOrders.ProviderNotListed.selector, abi.encode(order.id, provider(4)));
            openAs(keeper, first, order, job);
        }
    }

    // Turns

    function test_RanksActATurnApartAndAnyoneLast() public {
        // Several orders, for several rotations.
        for (uint256 count; count < 4; ++count) {
            Placed memory order = place();
            for (uint256 rank; rank < 4; ++rank) mayActFrom(order, rankOf(order, rank), START + rank * TURN);
            mayActFrom(order, address(0), START + 4 * TURN);
            mayActFrom(order, provider(4), START + 4 * TURN);
        }
    }

    function testFuzz_RanksRotateByTheOrderId(uint8 count, uint8 rank, uint16 fee) public {
        OrderTerms memory terms = defaultTerms();
        terms.providers = new address[](bound(count, 4, 16));
        for (uint160 i; i < terms.providers.length; ++i) terms.providers[i] = address(i + 1);
        (terms.keeperFee, terms.timeout) = (fee, 4 * TIMEOUT);
        Placed memory order = place(terms);
        (uint256 earliest, ) = orders.turnOf(order.order, rankOf(order, rank));
        same(earliest, START + (rank % terms.providers.length) * TURN, "earliest");
    }

    function test_ARankIsUsedOnceAndOthersWaitATurnAfterASettlement() public {
        Placed memory order = place();
        Case memory job = start(order);
        skip(10);
        finish(job, OUTCOME_REPORT);
        mayActFrom(order, rankOf(order, 0), START + 4 * TURN);
        skip(5 * TURN);
        job = caseOf(requestOf(order, keeper));
        openAs(keeper, rankOf(order, 2), order, job);
        finish(job, OUTCOME_REPORT);
        same(orders.stateOf(order.id).usedRanks, 5, "both ranks are used");
        mayActFrom(order, rankOf(order, 0), clock + TURN);
        mayActFrom(order, rankOf(order, 2), clock + TURN);
        mayActFrom(order, address(0), clock + TURN);
        mayActFrom(order, rankOf(order, 1), START + TURN);
        // Without a rank, nobody has to be the provider's agent.
        skip(TURN);
        openAs(stranger, rankOf(order, 0), order, caseOf(requestOf(order, stranger)));
        same(orders.stateOf(order.id).usedRanks, 5, "no further rank is used");
    }

    function test_AnAgentActsUntilItsAuthorizationEnds() public {
        Placed memory order = place();
        (Case memory job, address first) = (unsigned(requestOf(order, stranger)), rankOf(order, 0));
        bytes memory why = abi.encodeWithSelector(IJobOrders.NotAgent.selector, stranger, first);
        refuses(stranger, first, order, job, why);
        vm.prank(first);
        market.authorize(stranger, address(token), 0, 0, START + 1);
        announceAs(stranger, first, order, job.request);
        skip(1);
        refuses(stranger, first, order, job, why);
    }

    function test_AJobMustBeAbleToFinishByTheDeadline() public {
        Placed memory order = place();
        goTo(START + TIMEOUT - DURATION + 1);
        Case memory job = caseOf(requestOf(order, stranger));
        bytes memory why = abi.encodeWithSelector(IJobOrders.TooLateToOpen.selector, order.id, clock - 1);
        refuses(stranger, address(0), order, job, why);
        goTo(clock - 1);
        openAs(stranger, address(0), order, job);
    }

    // Settlement

    function test_AComputedJobRepaysTheWholeStake() public {
        for (uint8 outcome = OUTCOME_OK; outcome <= OUTCOME_FAILED; ++outcome) {
            Placed memory order = place();
            Case memory job = start(order);
            skip(7);
            commitAll(job, outcome, RESULT);
            OrderStatus expected = outcome == OUTCOME_OK ? OrderStatus.JobOk : OrderStatus.JobFailed;
            expectEvent();
            emit IJobOrders.OrderJobSettled(order.id, job.id, expected, COST);
            reveal(job, list(0, 1, 2));
            hasState(order, OrderState(expected, 1, uint40(order.time), 7, keeper, address(token), 0));
            same(balanceOf(keeper), FUNDS, "the stake is back before the order ends");
        }
    }

    function test_AReportedJobCostsItsKeeper() public {
        Placed memory order = place();
        Case memory job = start(order);
        commitAll(job, OUTCOME_REPORT, "");
        expectEvent();
        emit IJobOrders.OrderJobSettled(order.id, job.id, OrderStatus.Waiting, REPORT_COST);
        reveal(job, list(0, 1, 2));
        hasState(order, OrderState(OrderStatus.Waiting, 1, START, 0, keeper, address(0), 0));
        same(balanceOf(keeper), FUNDS - REPORT_COST, "the keeper pays");
        same(balanceOf(consumer), FUNDS - BUDGET, "the budget stays");
    }

    function test_AnAbandonedJobIsReplaced() public {
        Placed memory order = place();
        Case memory job = start(order);
        skip(DURATION);
        settle(job);
        skip(TURN);
        job = caseOf(requestOf(order, stranger));
        openAs(stranger, address(0), order, job);
        finish(job, OUTCOME_OK);
        deliverAs(stranger, order, job);
        // The first job paid the settlement fee and the spare.
        hasBalances(FUNDS - COST - 101, FUNDS - 150, FUNDS + 101);
    }

    function test_ALyingSeatIsOutvotedAndUnpaid() public {
        Placed memory order = place();
        Case memory job = start(order);
        for (uint8 seat; seat < 3; ++seat) {
            commit(job, seat, OUTCOME_OK, keccak256(bytes.concat(KEY, seat == 0 ? bytes("41") : RESULT)));
        }
        revealAll(job);
        expectError(IJobOrders.ResultMismatch.selector, abi.encode(order.id));
        orders.deliver(order.order, job.id, KEY, "41");
        deliverAs(keeper, order, job);
        hasBalances(FUNDS - COST + PRICE - 101, FUNDS + 101, FUNDS);
    }

    function test_AnUnrecordedSettlementIsRecovered() public {
        Placed memory order = place();
        Case memory job = start(order);
        finishUnrecorded(job, OUTCOME_OK);
        hasStatus(order, OrderStatus.Running);

        expectEvent();
        emit IJobOrders.OrderJobSettled(order.id, job.id, OrderStatus.JobOk, COST);
        recover(job);
        same(balanceOf(keeper), FUNDS, "the stake is back");

        deliverAs(keeper, order, job);
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
    }

    function test_ARecoveredJobCannotSettleItsSuccessor() public {
        Placed memory order = place();
        Case memory job = start(order);
        finishUnrecorded(job, OUTCOME_REPORT);
        recover(job);
        skip(TURN);
        openAs(keeper, rankOf(order, 1), order, caseOf(requestOf(order, keeper)));

        cannotRecover(job);
        market.retryCallback(job.request);
        hasStatus(order, OrderStatus.Running);
        same(balanceOf(keeper), FUNDS - REPORT_COST - ESCROW, "the first job was paid once");
    }

    function test_OnlyAnUnrecordedSettlementIsRecovered() public {
        Case memory job = start(place());
        cannotRecover(job);
        finish(job, OUTCOME_OK);
        cannotRecover(job);

        job = start(place());
        finishUnrecorded(job, OUTCOME_OK);
        market.retryCallback(job.request);
        cannotRecover(job);

        fund(requester, FUNDS);
        job = openedWithCallback(address(orders), 200_000);
        finishUnrecorded(job, OUTCOME_OK);
        cannotRecover(job);
    }

    function cannotRecover(Case memory job) private {
        expectError(IJobOrdersV2.NothingToRecover.selector, abi.encode(job.id));
        recover(job);
    }

    function test_OnlyTheMarketReportsSettlements() public {
        Case memory job = start(place());
        expectError(IJobOrders.NotMarket.selector, abi.encode(this));
        orders.onJobSettled(job.id, JobStatus.Accepted, OUTCOME_OK, 0);
    }

    function test_ForeignJobsAreIgnored() public {
        fund(requester, FUNDS);
        Case memory job = openedWithCallback(address(orders), 200_000);
        finish(job, OUTCOME_OK);
        check(!market.jobState(job.id).callbackPending, "the callback succeeded");
        same(uint256(orders.stateOf(0).status), 0, "no order changed");
        hasBalances(FUNDS, FUNDS, FUNDS);
    }

    function test_ADonationMakesJobsCheaperUntilItIsUsedUp() public {
        donate(REPORT_COST + 100);
        finish(start(place()), OUTCOME_REPORT);
        same(balanceOf(keeper), FUNDS, "the first job is free");
        finish(start(place()), OUTCOME_REPORT);
        same(balanceOf(keeper), FUNDS - REPORT_COST + 100, "the second gets the rest");
    }
}

/// @notice O6 to O8.
contract OrderEndingTest is OrdersTest {
    function isEnded(Placed memory order, OrderStatus expected) private view {
        OrderState memory state = orders.stateOf(order.id);
        same(uint256(state.status), uint256(expected), "the final status");
        check(state.token == address(0) && state.stake == 0, "nothing is staked");
    }

    function failsFrom(Placed memory order, uint256 earliest, uint96 refunded, FailureReason reason) private {
        goTo(earliest - 1);
        expectError(IJobOrders.TooEarlyToFail.selector, abi.encode(order.id, earliest));
        failAs(stranger, order);
        goTo(earliest);
        expectEvent();
        emit IJobOrders.OrderFailed(order.id, consumer, refunded, reason);
        failAs(stranger, order);
        wasTold(order, reason);
    }

    /// @dev Calls with a gas limit. Returns the gas that the contract found and required, if it refused.
    function tryWithGas(bytes memory data, uint256 gas_, bytes32 id) private returns (uint256 found, uint256 required) {
        (bool success, bytes memory reason) = address(orders).call{gas: gas_}(data);
        if (success) return (0, 0);
        assembly {
            found := mload(add(reason, 0x44))
            required := mload(add(reason, 0x64))
        }
        bytes memory expected = abi.encodeWithSelector(IJobOrders.ConsumerNeedsGas.selector, id, found, required);
        same(keccak256(reason), keccak256(expected), "it asks for more gas");
    }

    function test_DeliveryPaysAndCallsBack() public {
        Placed memory order = place();
        Case memory job = computed(order);
        expectEvent();
        emit IJobOrders.OrderDelivered(order.id, job.id, consumer, BUDGET - COST - 101, RESULT);
        expectEvent();
        emit IJobOrders.ConsumerCalled(order.id, true);
        deliverAs(keeper, order, job);
        wasTold(order, RESULT);
        check(moody.gasSeen() > GAS - 500 && moody.gasSeen() <= GAS, "with its gas");
        check(!orders.isCallbackPending(order.id), "nothing is pending");
        isEnded(order, OrderStatus.Delivered);
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
    }

    function test_TheEndingFeeIsTheKeepersForOneTurn() public {
        (Placed memory first, Placed memory second) = (place(), place());
        skip(9);
        (Case memory early, Case memory late) = (computed(first), computed(second));
        skip(TURN - 1);
        deliverAs(stranger, first, early);
        same(balanceOf(stranger), FUNDS, "nothing within the turn");
        skip(1);
        deliverAs(stranger, second, late);
        hasBalances(FUNDS - 2 * (COST + 101), FUNDS + 101 + OPENING_FEE, FUNDS + ENDING_FEE);
    }

    function testFuzz_AnOrderCostsItsJobAndTheFee(uint16 price, uint16 fee, bool isOk) public {
        OrderTerms memory terms = defaultTerms();
        (terms.seats, terms.spares, terms.maxPrice, terms.keeperFee) = (2, 0, PRICE + 1 + price, fee);
        Placed memory order = place(terms);
        Case memory job = start(order);
        finish(job, isOk ? OUTCOME_OK : OUTCOME_FAILED);
        if (isOk) deliverAs(stranger, order, job);
        else failAs(stranger, order);
        hasBalances(FUNDS - 2001 - terms.maxPrice / 20 - fee, FUNDS + fee, FUNDS);
    }

    function test_OnlyAnOkJobIsDelivered() public {
        Placed memory order = place();
        Case memory job = start(order);
        expectStatus(order, OrderStatus.Running);
        deliverAs(keeper, order, job);
        finish(job, OUTCOME_FAILED);
        expectStatus(order, OrderStatus.JobFailed);
        deliverAs(keeper, order, job);
    }

    function test_TheResultIsLimited() public {
        for (uint256 length = 65_536; length <= 65_537; ++length) {
            Placed memory order = place();
            Case memory job = start(order);
            commitAll(job, OUTCOME_OK, new bytes(length));
            revealAll(job);
            if (length > 65_536) expectError(IJobOrders.TooManyBytes.selector, abi.encode(length, 65_536));
            orders.deliver(order.order, job.id, KEY, new bytes(length));
        }
    }

    function test_AnOrderEndsOnce() public {
        Placed memory order = place();
        Case memory job = computed(order);
        skip(2 * TIMEOUT);
        deliverAs(keeper, order, job);
        expectStatus(order, OrderStatus.Delivered);
        deliverAs(keeper, order, job);
        expectStatus(order, OrderStatus.Delivered);
        failAs(keeper, order);
    }

    function test_AFailedProgramEndsTheOrderAtOnce() public {
        Placed memory order = place();
        failed(order);
        expectEvent();
        emit IJobOrders.OrderFailed(order.id, consumer, BUDGET - COST - 101, FailureReason.ProgramFailed);
        failAs(stranger, order);
        wasTold(order, FailureReason.ProgramFailed);
        isEnded(order, OrderStatus.ProgramFailed);
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
    }

    function test_AWaitingOrderExpiresAtItsDeadline() public {
        Placed memory order = place();
        failsFrom(order, START + TIMEOUT, BUDGET - ENDING_FEE, FailureReason.Expired);
        isEnded(order, OrderStatus.Expired);
        hasBalances(FUNDS - ENDING_FEE, FUNDS, FUNDS + ENDING_FEE);
    }

    function test_ARunningOrderExpiresOnlyAfterItsJobIsSettled() public {
        Placed memory order = place();
        Case memory job = start(order);
        skip(TIMEOUT);
        expectStatus(order, OrderStatus.Running);
        failAs(stranger, order);
        settle(job);
        failAs(stranger, order);
        hasBalances(FUNDS - ENDING_FEE, FUNDS - 150, FUNDS + ENDING_FEE);
    }

    function test_AResultWaitsUntilTheDeadline() public {
        Placed memory order = place();
        computed(order);
        failsFrom(order, START + TIMEOUT, BUDGET - COST - OPENING_FEE, FailureReason.Undelivered);
        isEnded(order, OrderStatus.Undelivered);
        hasBalances(FUNDS - COST - OPENING_FEE, FUNDS + OPENING_FEE, FUNDS);
    }

    function test_ALateResultGetsTimeToBeDelivered() public {
        Placed memory order = place();
        Case memory job = start(order);
        commitAll(job, OUTCOME_OK, RESULT);
        reveal(job, list(0, 1));
        skip(TIMEOUT);
        settle(job);
        uint96 refunded = BUDGET - (COST - 1002) - OPENING_FEE;
        failsFrom(order, clock + TURN + REVEAL, refunded, FailureReason.Undelivered);
    }

    function test_AConsumerWithoutCodeIsRefundedToo() public {
        consumer = stranger;
        Placed memory order = place();
        deliverAs(keeper, order, computed(order));
        check(!orders.isCallbackPending(order.id), "nothing is pending");
        same(balanceOf(stranger), FUNDS - COST - 101, "refunded");
    }

    function test_AConsumerMayOrderFromItsCallback() public {
        Placed memory order = place();
        Case memory job = computed(order);
        moody.reenter(address(orders), abi.encodeCall(orders.placeOrder, (programId, INPUT, defaultTerms())));
        deliverAs(keeper, order, job);
        check(moody.didReenter(), "it ordered");
        same(balanceOf(consumer), FUNDS - COST - 101 - BUDGET, "the next budget is locked");
    }

    function test_AConsumerMaySettleAnotherJobFromItsCallback() public {
        OrderTerms memory terms = defaultTerms();
        terms.callbackGas = 3_000_000;
        (Placed memory order, Placed memory other) = (place(terms), place());
        (Case memory job, Case memory second) = (computed(order), start(other));
        commitAll(second, OUTCOME_OK, RESULT);
        moody.reenter(address(market), encodeReveal(second));
        deliverAs(keeper, order, job);
        deliverAs(keeper, other, second);
        hasBalances(FUNDS - 2 * (COST + 101), FUNDS + 202, FUNDS);
    }

    function test_TheLeastGasCoversAConsumerThatBurnsAll() public {
        OrderTerms memory terms = defaultTerms();
        terms.callbackGas = 5_000_000;
        Placed memory order = place(terms);
        bytes memory data = encodeDeliver(order, computed(order));
        moody.set(MoodyConsumer.Mood.BurnsGas);
        (uint256 found, uint256 required) = tryWithGas(data, 1_000_000, order.id);
        same(required, 5_000_000 + 79_365 + 35_000, "required");
        uint256 least = 1_000_000 + required - found;
        (found, ) = tryWithGas(data, least - 1, order.id);
        same(found, required - 1, "one short is refused");
        tryWithGas(data, least, order.id);
        check(orders.isCallbackPending(order.id), "the failure is recorded");
    }

    function test_AFailedCallbackIsRetriedWithTheSameResult() public {
        Placed memory order = place();
        Case memory job = computed(order);
        expectError(IJobOrders.NothingToRetry.selector, abi.encode(order.id));
        orders.retryCallback(order.order, RESULT);
        moody.set(MoodyConsumer.Mood.Reverts);
        expectEvent();
        emit IJobOrders.ConsumerCalled(order.id, false);
        deliverAs(keeper, order, job);
        expectError(IJobOrders.ConsumerFailed.selector, abi.encode(order.id));
        orders.retryCallback(order.order, RESULT);

        moody.set(MoodyConsumer.Mood.Accepts);
        expectError(IJobOrders.ResultMismatch.selector, abi.encode(order.id));
        orders.retryCallback(order.order, "43");
        expectEvent();
        emit IJobOrders.ConsumerCalled(order.id, true);
        orders.retryCallback(order.order, RESULT);
        wasTold(order, RESULT);
        expectError(IJobOrders.NothingToRetry.selector, abi.encode(order.id));
        orders.retryCallback(order.order, RESULT);
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
    }

    function test_AFailedCallbackIsRetriedWithTheSameReason() public {
        Placed memory order = place();
        failed(order);
        moody.set(MoodyConsumer.Mood.Reverts);
        failAs(keeper, order);
        moody.set(MoodyConsumer.Mood.Accepts);
        orders.retryCallback(order.order, "ignored");
        wasTold(order, FailureReason.ProgramFailed);
    }
}
