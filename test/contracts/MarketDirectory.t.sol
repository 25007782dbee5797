// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Vm} from "./support/Vm.sol";
import {MarketDirectory} from "../../contracts/MarketDirectory.sol";

interface VmAddresses {
    function computeCreateAddress(address deployer, uint256 nonce) external pure returns (address);
}

/// @notice Only a majority of a market's founders changes its entry. Founder `i` is the account `0x100 + i`.
contract MarketDirectoryTest {
    Vm private constant vm = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));
    address private constant LAUNCHER = address(0xADA);
    address private constant STRANGER = address(0xBE2);
    bytes private constant DEPLOYMENT = "a deployment";
    uint256 private constant NOW = 1_800_000_000;
    MarketDirectory private directory;
    address private market;

    function setUp() public {
        bytes memory code = vm.getCode("MarketDirectory.sol:MarketDirectory");
        MarketDirectory deployed;
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
        }
        directory = deployed;
        market = VmAddresses(address(vm)).computeCreateAddress(LAUNCHER, 1);
        vm.warp(NOW);
    }

    function founder(uint256 index) private pure returns (address) {
        return address(uint160(0x100 + index));
    }

    function buildRoster(uint256 count) private pure returns (MarketDirectory.Roster memory roster) {
        roster.founders = new MarketDirectory.Founder[](count);
        roster.members = new address[](count);
        for (uint256 i = 0; i < count; ++i) {
            roster.founders[i] = MarketDirectory.Founder(founder(i), string(abi.encodePacked(uint8(0x41 + i))));
            roster.members[i] = founder(i);
        }
    }

    function getId(uint256 count) private pure returns (bytes20) {
        return bytes20(sha256(abi.encode(buildRoster(count))));
    }

    function getListing() private view returns (MarketDirectory.Listing memory listing) {
        (listing, , , ) = directory.getListing(market);
    }

    function register(MarketDirectory.Roster memory roster) private {
        vm.prank(LAUNCHER);
        directory.register(1, DEPLOYMENT, roster, new string[](0));
    }

    /// @dev Votes for the roster of the first `count` founders.
    function vote(address voter, uint256 count) private {
        bytes20 base = getListing().roster;
        vm.prank(voter);
        directory.vote(market, base, buildRoster(count));
    }

    function requireRefused(address voter, MarketDirectory.Roster memory roster, bytes memory reason) private {
        bytes20 base = getListing().roster;
        vm.expectRevert(reason);
        vm.prank(voter);
        directory.vote(market, base, roster);
    }

    function requireNoVote(address account) private {
        requireRefused(
            account,
            buildRoster(1),
            abi.encodeWithSelector(MarketDirectory.NotVoter.selector, market, account)
        );
    }

    function requireListedAt(address creator, uint64 nonce) private {
        vm.prank(creator);
        directory.register(nonce, DEPLOYMENT, buildRoster(0), new string[](0));
        (, , , , address launcher) = directory.listings(VmAddresses(address(vm)).computeCreateAddress(creator, nonce));
        require(launcher == creator, "launcher");
    }

    function testFuzz_ADocumentIsFoundByItsHash(bytes memory document) public {
        bytes20 id = bytes20(sha256(document));
        vm.expectRevert(abi.encodeWithSelector(MarketDirectory.UnknownDocument.selector, id));
        directory.getDocument(id);

        require(directory.publish(document) == id && directory.publish(document) == id, "id");
        require(keccak256(directory.getDocument(id)) == keccak256(document), "document");
        require(VmAddresses(address(vm)).computeCreateAddress(address(directory), 2).code.length == 0, "stored once");
    }

    function test_RegisteringStoresTheWholeEntry() public {
        string[] memory given = new string[](2);
        (given[0], given[1]) = ("https://a.example", "https://b.example");
        bytes20 id = getId(2);
        vm.expectEmit(true, true, true, true, address(directory));
        emit MarketDirectory.RosterAdopted(market, id, 1);
        vm.prank(LAUNCHER);
        directory.register(1, DEPLOYMENT, buildRoster(2), given);

        (, MarketDirectory.Roster memory roster, address[] memory voters, string[] memory urls) = directory.getListing(
            market
        );
        MarketDirectory.Listing memory expected = MarketDirectory.Listing(
            bytes20(sha256(DEPLOYMENT)),
            1,
            1,
            id,
            LAUNCHER
        );
        require(keccak256(abi.encode(getListing())) == keccak256(abi.encode(expected)), "listing");
        require(bytes20(sha256(abi.encode(roster))) == id, "roster");
        require(voters.length == 1 && voters[0] == LAUNCHER, "voters");
        require(keccak256(abi.encode(urls)) == keccak256(abi.encode(given)), "urls");
    }

    function testFuzz_AnAccountListsOnlyWhatItCreated(address creator, uint64 nonce) public {
        vm.assume(creator != address(0));
        requireListedAt(creator, nonce);
    }

    function test_NoncesOfEveryEncodingGiveTheMarket() public {
        uint24[7] memory nonces = [0, 1, 0x7f, 0x80, 0xff, 0x100, 0x10000];
        for (uint256 i = 0; i < nonces.length; ++i) requireListedAt(LAUNCHER, nonces[i]);
    }

    function test_AMarketIsListedOnce() public {
        register(buildRoster(3));
        vm.expectRevert(abi.encodeWithSelector(MarketDirectory.AlreadyListed.selector, market));
        register(buildRoster(0));
    }

    function test_TheLauncherDecidesUntilThereAreThreeFounders() public {
        register(buildRoster(1));
        vote(LAUNCHER, 0);
        vote(LAUNCHER, 2);
        requireNoVote(founder(0));
        vote(LAUNCHER, 3);
        requireNoVote(LAUNCHER);

        vote(founder(0), 1);
        vote(founder(2), 1);
        require(getListing().roster == getId(1), "one founder");
        requireNoVote(LAUNCHER);
        requireNoVote(founder(2));
    }

    function test_NoNameOrAccountVotesTwice() public {
        MarketDirectory.Roster memory roster = buildRoster(6);
        roster.founders[1].name = "A";
        roster.founders[3].provider = founder(2);
        register(roster);

        (address[] memory voters, ) = directory.getVotes(market);
        bytes memory expected = abi.encode(founder(0), founder(2), founder(4), founder(5));
        require(keccak256(abi.encodePacked(voters)) == keccak256(expected), "voters");
    }

    function test_HalfIsNoMajority() public {
        register(buildRoster(4));
        vote(founder(0), 5);
        vote(founder(0), 5);
        vote(founder(1), 5);
        vote(founder(2), 3);
        (bytes20 base, bytes20 id) = (getId(4), getId(5));
        require(getListing().roster == base, "two of four");

        vm.expectEmit(true, true, true, true, address(directory));
        emit MarketDirectory.Voted(market, founder(2), id);
        vm.prank(founder(2));
        directory.vote(market, base, buildRoster(5));
        MarketDirectory.Listing memory listing = getListing();
        require(listing.roster == id && listing.revision == 2 && listing.version == 2, "three of four");
    }

    /// @dev Each byte is one founder's vote for three, four or five founders, beside a model of the count.
    function testFuzz_OnlyAMajorityOfCurrentVotesChangesTheRoster(bytes16 moves) public {
        uint256 size = 4;
        uint256[5] memory ballots;
        register(buildRoster(size));

        for (uint256 i = 0; i < moves.length; ++i) {
            (uint256 voter, uint256 wanted) = (uint8(moves[i]) % 5, 3 + (uint8(moves[i]) % 3));
            if (voter >= size) {
                requireNoVote(founder(voter));
                continue;
            }

            vote(founder(voter), wanted);
            ballots[voter] = wanted;
            uint256 count = 0;
            for (uint256 j = 0; j < size; ++j) if (ballots[j] == wanted) ++count;
            if (count > size / 2) {
                size = wanted;
                delete ballots;
            }
            require(getListing().roster == getId(size), "roster");
        }
    }

    function test_AnAdoptionVoidsOtherVotes() public {
        register(buildRoster(3));
        vote(founder(0), 1);
        vote(founder(1), 3);
        vote(founder(2), 3);
        vote(founder(1), 1);
        require(getListing().roster == getId(3), "roster");
    }

    function test_AVoteLastsThirtyDays() public {
        register(buildRoster(3));
        vote(founder(0), 4);
        vm.warp(NOW + 30 days - 1);
        (, bytes20[] memory votes) = directory.getVotes(market);
        require(votes[0] == getId(4), "in time");

        vm.warp(NOW + 30 days);
        vote(founder(1), 4);
        require(getListing().revision == 1, "expired");
    }

    function test_AWithdrawnVoteDoesNotCount() public {
        register(buildRoster(3));
        vote(founder(0), 4);
        vm.expectEmit(true, true, true, true, address(directory));
        emit MarketDirectory.Voted(market, founder(0), 0);
        vm.prank(founder(0));
        directory.withdrawVote(market);

        vote(founder(1), 4);
        require(getListing().revision == 1, "revision");
    }

    function test_AVoteOnAnotherRosterIsRefused() public {
        register(buildRoster(3));
        bytes20 base = getId(4);
        vm.expectRevert(abi.encodeWithSelector(MarketDirectory.RosterChanged.selector, market, base, getId(3)));
        vm.prank(founder(0));
        directory.vote(market, base, buildRoster(5));
    }

    function test_TheLastFounderStays() public {
        register(buildRoster(3));
        requireRefused(founder(0), buildRoster(0), abi.encodeWithSelector(MarketDirectory.NoFounders.selector, market));
    }

    function test_AnAmendmentIsPublishedFirst() public {
        register(buildRoster(0));
        MarketDirectory.Roster memory roster = buildRoster(0);
        roster.amendments = new bytes20[](1);
        roster.amendments[0] = bytes20(sha256("keys"));
        requireRefused(
            LAUNCHER,
            roster,
            abi.encodeWithSelector(MarketDirectory.UnknownDocument.selector, roster.amendments[0])
        );

        directory.publish("keys");
        bytes20 base = getId(0);
        vm.prank(LAUNCHER);
        directory.vote(market, base, roster);
        require(getListing().revision == 2, "revision");
    }

    function test_OnlyAMembersServerChangesTheListing() public {
        register(buildRoster(3));
        vm.prank(STRANGER);
        directory.setServer(market, "https://stranger.example");
        require(getListing().version == 1 && bytes(directory.servers(market, STRANGER)).length == 24, "stranger");

        vm.expectEmit(true, true, true, true, address(directory));
        emit MarketDirectory.ServerSet(market, founder(2), "https://c.example");
        vm.prank(founder(2));
        directory.setServer(market, "https://c.example");
        (MarketDirectory.Listing memory listing, , , string[] memory urls) = directory.getListing(market);
        require(listing.version == 2 && listing.revision == 1, "member");
        require(urls.length == 3 && keccak256(bytes(urls[2])) == keccak256("https://c.example"), "urls");
    }

    function test_ALongUrlIsRefused() public {
        register(buildRoster(0));
        directory.setServer(market, string(new bytes(256)));
        vm.expectRevert(abi.encodeWithSelector(MarketDirectory.UrlTooLong.selector, 257, 256));
        directory.setServer(market, string(new bytes(257)));
    }

    function test_TheDirectoryTakesNoMoney() public {
        require(address(this).balance > 0, "the test has money to send");
        (bool isTaken, ) = address(directory).call{value: 1}(abi.encodeCall(directory.publish, ("text")));
        require(!isTaken, "with a call");
        (isTaken, ) = address(directory).call{value: 1}("");
        require(!isTaken, "alone");
    }
}
