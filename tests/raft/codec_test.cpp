#include <doctest/doctest.h>

#include "consensus/raft/message.h"

namespace gavel::raft {
namespace {

Message example(MessageType type) {
    Message message;
    message.type = type;
    message.from = 1;
    message.to = 2;
    message.term = 7;
    switch (type) {
        case MessageType::pre_vote_request:
        case MessageType::vote_request:
            message.log = {5, 3};
            message.transfer = true;
            break;
        case MessageType::append_request:
            message.log = {5, 3};
            message.commit = 4;
            message.round = 9;
            message.entries = {
                {6, 3, EntryKind::command, Payload("bid")},
                {7, 7, EntryKind::no_op, {}},
                {8, 7, EntryKind::membership, Payload(Membership::of_voters({1, 2}).encode())}};
            break;
        case MessageType::append_response:
            message.reject = true;
            message.log = {5, 0};
            message.hint = {4, 2};
            break;
        case MessageType::snapshot_request: {
            SnapshotMeta meta{{5, 3}, Membership::of_voters({1, 2, 3}), 10, 77};
            message.snapshot = std::make_shared<const SnapshotMeta>(meta);
            message.offset = 4;
            message.data = "456789";
            break;
        }
        default: message.context = type >= MessageType::read_index_request ? 3 : 0; break;
    }
    return message;
}

TEST_CASE("every type of message is decoded as it was encoded") {
    for (int type = 0; type < static_cast<int>(MessageType::count_); ++type) {
        const auto bytes = encode_message(example(static_cast<MessageType>(type)));
        CHECK(encode_message(decode_message(bytes)) == bytes);
    }
}

TEST_CASE("a truncated or altered message is refused") {
    for (int type = 0; type < static_cast<int>(MessageType::count_); ++type) {
        const auto whole = encode_message(example(static_cast<MessageType>(type)));
        for (std::size_t i = 0; i < whole.size(); ++i) {
            CHECK_THROWS_AS(decode_message(whole.substr(0, i)), MalformedBytes);
            auto changed = whole;
            changed[i] = static_cast<char>(changed[i] ^ 0x10);
            CHECK_THROWS_AS(decode_message(changed), MalformedBytes);
        }
        CHECK_THROWS_AS(decode_message(whole + "x"), MalformedBytes);
    }
}

// A correct checksum after any content.
std::string with_checksum(std::string body) {
    ByteWriter out;
    out.u32(crc32(body));
    return body + out.bytes();
}

TEST_CASE("an invalid message with a correct checksum is refused") {
    const auto body_of = [](const Message& message) {
        auto bytes = encode_message(message);
        return bytes.substr(0, bytes.size() - 4);
    };
    auto gap = example(MessageType::append_request);
    gap.entries[1].index = 9;
    CHECK_THROWS_AS(decode_message(encode_message(gap)), MalformedBytes);
    auto falls = example(MessageType::append_request);
    falls.entries[1].term = 1;
    CHECK_THROWS_AS(decode_message(encode_message(falls)), MalformedBytes);
    auto future = example(MessageType::append_request);
    future.term = 6;
    CHECK_THROWS_AS(decode_message(encode_message(future)), MalformedBytes);
    auto outside = example(MessageType::snapshot_request);
    outside.offset = 5;
    CHECK_THROWS_AS(decode_message(encode_message(outside)), MalformedBytes);
    auto nobody = example(MessageType::timeout_now);
    nobody.from = no_node;
    CHECK_THROWS_AS(decode_message(encode_message(nobody)), MalformedBytes);
    auto broken = example(MessageType::append_request);
    broken.entries[2].payload = Payload("no membership");
    CHECK_THROWS_AS(decode_message(encode_message(broken)), MalformedBytes);

    auto version = body_of(example(MessageType::timeout_now));
    version[0] = 9;
    CHECK_THROWS_AS(decode_message(with_checksum(version)), MalformedBytes);
    auto type = body_of(example(MessageType::timeout_now));
    type[1] = 100;
    CHECK_THROWS_AS(decode_message(with_checksum(type)), MalformedBytes);
    CHECK_THROWS_AS(decode_message(with_checksum(body_of(example(MessageType::timeout_now)) + "x")),
                    MalformedBytes);
}

TEST_CASE("the checksum is CRC-32, and can be computed in parts") {
    CHECK(crc32("123456789") == 0xcbf43926U);
    CHECK(crc32("") == 0);
    const std::string text = "the quick brown fox jumps over the lazy dog";
    for (std::size_t i = 0; i <= text.size(); ++i) {
        CHECK(crc32(text.substr(i), crc32(text.substr(0, i))) == crc32(text));
    }
}

TEST_CASE("a membership is decoded as it was encoded, and invalid bytes are refused") {
    auto members = Membership::of({{1, true, "http://a"}, {4, false, "http://b"}});
    CHECK(Membership::decode(members.encode()) == members);
    CHECK_THROWS_AS(Membership::decode(""), MalformedBytes);
    CHECK_THROWS_AS(Membership::decode(members.encode() + "x"), MalformedBytes);
    ByteWriter twice;
    twice.u64(3);
    twice.u32(2);
    for (int i = 0; i < 2; ++i) {
        twice.u64(3);
        twice.u8(1);
        twice.text("");
    }
    CHECK_THROWS_AS(Membership::decode(twice.bytes()), MalformedBytes);
}

TEST_CASE("a membership that is not joint has the bytes that earlier releases read") {
    using namespace std::string_literals;
    const auto members = Membership::of({{1, true, "a"}, {2, false, ""}});
    CHECK(members.encode() ==
          "\2\0\0\0\0\0\0\0\2\0\0\0"
          "\1\0\0\0\0\0\0\0\1\1\0\0\0a"
          "\2\0\0\0\0\0\0\0\0\0\0\0\0"s);
}

TEST_CASE("a joint membership is decoded as it was encoded, and needs old and new voters") {
    using namespace std::string_literals;
    const auto before = Membership::of({{1, true, "a"}, {2, true, "b"}, {3, false, "c"}});
    const auto joint = before.after({MembershipChange::Kind::remove, 1, "", {3}}).value();
    REQUIRE(joint.is_joint());
    CHECK(Membership::decode(joint.encode()) == joint);

    const std::string two = Membership::of_voters({1, 2}).encode();
    CHECK(Membership::decode(two + "\2\1").quorum().groups() ==
          std::vector<Quorum::Voters>{{1}, {2}});
    for (const auto& parts : {"\0\0"s, "\1\1"s, "\2\2"s, "\0\3"s, "\1"s, "\0\1\0"s}) {
        CHECK_THROWS_AS(Membership::decode(two + parts), MalformedBytes);
    }
}

}  // namespace
}  // namespace gavel::raft
