package io.holdfast.core;

/** Turns a record into bytes and back, for state that is cheaper to keep encoded. */
public interface RowCodec {

    byte[] encodeRecord(Record value);

    <T extends Record> T decodeRecord(Class<T> type, byte[] bytes);
}
